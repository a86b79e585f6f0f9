# Builds a Barnabas image that is used like Apache Kafka's images. Settings come from KAFKA_… variables, from a file
# mounted at /etc/barnabas/server.properties, or from --override after the image's name. Data is in /var/lib/barnabas,
# or on a volume at another Kafka image's data folder. packaging/image holds the scripts that stand in for those of
# other images.
#
#   docker build -t barnabas .
#   docker run --name barnabas -p 127.0.0.1:9092:9092 -v barnabas:/var/lib/barnabas barnabas
#   docker exec barnabas barnabas topics list
#
# With --build-arg EDITION=broker, the image has no SQL, no Kafka Connect, no tables and none of Apache Kafka's tools.
FROM maven:3.10-eclipse-temurin-25 AS build
COPY . /source
# The product, with its bundled Java runtime.
ARG EDITION=
RUN cd /source && ./barnabas package $EDITION tree && mv target/package/$EDITION/tree /opt/barnabas

FROM debian:stable-slim
COPY --from=build /opt/barnabas /opt/barnabas
COPY packaging/image /tmp/image
# Health checks and start-up scripts call nc.
RUN apt-get update && apt-get install -y --no-install-recommends netcat-openbsd && \
    rm -rf /var/lib/apt/lists/* && \
    owned=$(/tmp/image/install "") && rm -r /tmp/image && \
    useradd --system --uid 10001 barnabas && \
    chown -R barnabas:0 $owned
# A numeric id, so that an orchestrator can verify that it is not root.
USER 10001
# A container's port is reachable from outside of it by design. As in Kafka's images, the default
# listener has no authentication; the broker warns of that at every start.
ENV KAFKA_ALLOW_INSECURE_PUBLIC_LISTENER=true
ENV PATH=$PATH:/opt/kafka/bin
VOLUME /var/lib/barnabas
EXPOSE 9092
# Metrics, if KAFKA_METRICS_LISTENER=0.0.0.0:9404 enables them.
EXPOSE 9404
# Sends ApiVersions. Set BARNABAS_BOOTSTRAP_SERVER if no listener is on 9092; the tools in the container use it too. A
# TLS listener responds with an alert, which also counts as healthy, but it logs a failure. So if variables configure
# a key store, an open port is enough: it opens only after recovery, and with a quorum.
HEALTHCHECK --interval=10s --timeout=3s --start-period=20s \
  CMD bash -c 'at=${BARNABAS_BOOTSTRAP_SERVER:-127.0.0.1:9092}; exec 3<>/dev/tcp/${at%:*}/${at##*:} || exit 1; [[ ${!KAFKA_*} != *SSL_KEYSTORE* ]] || exit 0; printf "\0\0\0\n\0\22\0\0\0\0\0\7\377\377" >&3 && [[ $(head -c 10 <&3 | od -An -tx1 | tr -d " \n") =~ ^(1503|.{8}000000070000) ]]'
# The script execs the JVM, which receives SIGTERM and stops cleanly.
ENTRYPOINT ["/opt/barnabas/image/run"]
