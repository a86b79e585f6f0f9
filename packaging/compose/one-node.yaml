# One Barnabas node, without authentication. Its ports are published on this machine's loopback address only.
#   docker compose -f one-node.yaml up --wait
# docs/deploy/containers.md describes the variables.
name: barnabas

services:
  kafka:
    image: ${BARNABAS_IMAGE:-barnabas}
    hostname: kafka
    restart: unless-stopped
    stop_grace_period: 1m
    mem_limit: ${BARNABAS_MEMORY:-4g}
    ulimits:
      nofile: 65536
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      # INSIDE is for other containers, OUTSIDE for the published port.
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9481
      KAFKA_SQL_LISTENER: 0.0.0.0:8088
      KAFKA_SQL_POSTGRES_LISTENER: 0.0.0.0:5488
      KAFKA_CONNECT_LISTENER: 0.0.0.0:8083
      KAFKA_CONNECT_ENABLE: ${BARNABAS_CONNECT:-false}
      KAFKA_METRICS_LISTENER: 0.0.0.0:9404
      # The node refuses another address than loopback, unless that is allowed. Remove both lines when you secure it.
      PUBLISHED_ADDRESS: ${BARNABAS_BIND:-127.0.0.1}
      PUBLISH_UNAUTHENTICATED: ${BARNABAS_ALLOW_UNAUTHENTICATED:-false}
      BARNABAS_BOOTSTRAP_SERVER: kafka:19092
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9092:9092 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9481:9481 # console and schema registry
      - ${BARNABAS_BIND:-127.0.0.1}:8088:8088 # SQL over REST
      - ${BARNABAS_BIND:-127.0.0.1}:5488:5488 # SQL over PostgreSQL's protocol
      - ${BARNABAS_BIND:-127.0.0.1}:8083:8083 # Kafka Connect
    volumes:
      - data:/var/lib/barnabas
      - tables:/var/lib/barnabas-tables
    healthcheck:
      test: [CMD, /opt/barnabas/image/ready]
      interval: 5s
      timeout: 5s
      start_period: 5m

volumes:
  data:
  tables:
