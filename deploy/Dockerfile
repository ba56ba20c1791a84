# From the root of the source: docker build -f deploy/Dockerfile -t rotamq:local .
FROM maven:3-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN scripts/package && mv server/target/packages/rotamq-*/ /opt/rotamq

FROM debian:bookworm-slim
RUN useradd --uid 10001 --user-group --home-dir /var/lib/rotamq rotamq \
    && install -d -o rotamq -g rotamq /var/lib/rotamq
COPY --from=build /opt/rotamq /opt/rotamq
ENV PATH=/opt/rotamq/bin:/usr/bin:/bin
ENV LANG=C.UTF-8
# The rest is for the JVM itself, network buffers and RocksDB. Give the container 768 MiB or more.
ENV ROTAMQ_JAVA_OPTS=-XX:MaxRAMPercentage=50
USER 10001:10001
WORKDIR /var/lib/rotamq
VOLUME /var/lib/rotamq
EXPOSE 1883 8083 8080
ENTRYPOINT ["rotamq"]
# Refuses to start until users are configured or anonymous clients are allowed.
CMD ["start", "--set", "mqtt.host=0.0.0.0"]
