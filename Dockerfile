# Builds the container image from a clone, for the engine's own architecture: docker build -t swarmlab .
# With --build-arg BUILD=quick that takes a quarter of the time, and the program is several times slower.
ARG BUILD=optimised

FROM swift:6.3-bookworm AS source
WORKDIR /src
COPY . .

FROM source AS build-optimised
# With the cache, a rebuild compiles only the changed modules and those that use them.
RUN --mount=type=cache,target=/src/.build,sharing=locked sh scripts/build optimised && sh scripts/install /image

FROM source AS build-quick
# scripts/install reads the licences in .build/checkouts. Unlike the optimised binary, this one loads Swift's libraries.
RUN --mount=type=cache,id=swarmlab-quick,target=/src/.build,sharing=locked sh scripts/build quick \
  && ln -sfn quick/checkouts .build/checkouts \
  && sh scripts/install /image .build/quick/debug/swarmlab \
  && mkdir /image/lib \
  && cp $(ldd /image/bin/swarmlab | grep -o '/[^ ]*/swift/linux/[^ ]*') /image/lib

FROM build-${BUILD} AS build

FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git openssh-client && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 1000 --home-dir /data --shell /bin/bash swarmlab && mkdir -m 1777 /data && ln -s swarmlab /usr/bin/docker
COPY --from=build /image /usr
ENV PATH=/usr/local/bin:/usr/bin HOME=/data SHELL=/bin/bash
USER 1000:1000
WORKDIR /data
VOLUME /data
ENTRYPOINT ["swarmlab"]
CMD ["up", "--foreground"]
