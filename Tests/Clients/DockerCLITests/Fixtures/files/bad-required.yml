version: "3"
services:
  a:
    image: "${X:?need x}"
