# From the root of the source: docker build -f deploy/Dockerfile -t rotamq:local .
# BUILD_IMAGE needs Maven 3.10 and a JDK 25, and BASE_IMAGE is Debian 13 or later.
ARG BUILD_IMAGE=docker.io/library/maven:3.10-eclipse-temurin-25
ARG BASE_IMAGE=docker.io/library/debian:trixie-slim

# To skip this stage, add --build-context rotamq=DIR, an unpacked tarball of scripts/package.
FROM ${BUILD_IMAGE} AS build
WORKDIR /src
COPY . .
RUN scripts/package && mv server/target/packages/rotamq-*/ /opt/rotamq

FROM scratch AS rotamq
COPY --from=build /opt/rotamq /

FROM ${BASE_IMAGE}
# A cluster node runs etcd as its child. tini reaps orphans, and curl is for health checks.
RUN apt-get -qq update \
    && DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends etcd-server tini curl >/dev/null \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
    && useradd --uid 10001 --user-group --home-dir /var/lib/rotamq rotamq \
    && install -d -o rotamq -g rotamq /var/lib/rotamq /etc/rotamq
COPY --from=rotamq / /opt/rotamq
ENV PATH=/opt/rotamq/bin:/usr/bin:/bin
ENV LANG=C.UTF-8
# The rest is for the JVM itself, network buffers, RocksDB and etcd. Give the container 768 MiB or more.
ENV ROTAMQ_JAVA_OPTS=-XX:MaxRAMPercentage=50
USER 10001:10001
WORKDIR /var/lib/rotamq
VOLUME /var/lib/rotamq
EXPOSE 1883 8083 8883 8080
ENTRYPOINT ["tini", "-s", "--", "rotamq"]
# Refuses to start until users are configured or anonymous clients are allowed.
CMD ["start", "--set", "mqtt.host=0.0.0.0"]
