image: greeter
serves: {8080: {page: "hello\n"}}
