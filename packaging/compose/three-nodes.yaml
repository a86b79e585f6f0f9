# Three Barnabas nodes, without authentication. Their ports are published on this machine's loopback address only.
#   docker compose -f three-nodes.yaml up --wait
# docs/deploy/containers.md describes the variables.
#
# A node tells clients the ports that it listens on, so each is published under its own number. No node depends on
# another: none is healthy before all run.
name: barnabas-cluster

x-node: &node
  image: ${BARNABAS_IMAGE:-barnabas}
  restart: unless-stopped
  stop_grace_period: 1m
  mem_limit: ${BARNABAS_MEMORY:-4g}
  ulimits:
    nofile: 65536
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Healthy once the node serves and its replicas are in sync.
  healthcheck:
    test: [CMD, /opt/barnabas/image/ready]
    interval: 5s
    timeout: 5s
    start_period: 5m

x-settings: &settings
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:19093,2@kafka-2:19093,3@kafka-3:19093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  # INSIDE is for other containers, OUTSIDE for the published port.
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_CONNECT_ENABLE: ${BARNABAS_CONNECT:-false}
  KAFKA_METRICS_LISTENER: 0.0.0.0:9404
  # The node refuses another address than loopback, unless that is allowed. Remove both lines when you secure it.
  PUBLISHED_ADDRESS: ${BARNABAS_BIND:-127.0.0.1}
  PUBLISH_UNAUTHENTICATED: ${BARNABAS_ALLOW_UNAUTHENTICATED:-false}
  BARNABAS_BOOTSTRAP_SERVER: 127.0.0.1:19092

services:
  kafka-1:
    <<: *node
    hostname: kafka-1
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9092,CONTROLLER://:19093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-1:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9092
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9481
      KAFKA_SQL_LISTENER: 0.0.0.0:8088
      KAFKA_SQL_POSTGRES_LISTENER: 0.0.0.0:5488
      KAFKA_CONNECT_LISTENER: 0.0.0.0:8083
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9092:9092 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9481:9481 # console and schema registry
      - ${BARNABAS_BIND:-127.0.0.1}:8088:8088 # SQL over REST
      - ${BARNABAS_BIND:-127.0.0.1}:5488:5488 # SQL over PostgreSQL's protocol
      - ${BARNABAS_BIND:-127.0.0.1}:8083:8083 # Kafka Connect
    volumes:
      - data-1:/var/lib/barnabas
      - tables:/var/lib/barnabas-tables

  kafka-2:
    <<: *node
    hostname: kafka-2
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9093,CONTROLLER://:19093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-2:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9093
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9482
      KAFKA_SQL_LISTENER: 0.0.0.0:8089
      KAFKA_SQL_POSTGRES_LISTENER: 0.0.0.0:5489
      KAFKA_CONNECT_LISTENER: 0.0.0.0:8084
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9093:9093 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9482:9482 # console and schema registry
      - ${BARNABAS_BIND:-127.0.0.1}:8089:8089 # SQL over REST
      - ${BARNABAS_BIND:-127.0.0.1}:5489:5489 # SQL over PostgreSQL's protocol
      - ${BARNABAS_BIND:-127.0.0.1}:8084:8084 # Kafka Connect
    volumes:
      - data-2:/var/lib/barnabas
      - tables:/var/lib/barnabas-tables

  kafka-3:
    <<: *node
    hostname: kafka-3
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9094,CONTROLLER://:19093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-3:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9094
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9483
      KAFKA_SQL_LISTENER: 0.0.0.0:8090
      KAFKA_SQL_POSTGRES_LISTENER: 0.0.0.0:5490
      KAFKA_CONNECT_LISTENER: 0.0.0.0:8085
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9094:9094 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9483:9483 # console and schema registry
      - ${BARNABAS_BIND:-127.0.0.1}:8090:8090 # SQL over REST
      - ${BARNABAS_BIND:-127.0.0.1}:5490:5490 # SQL over PostgreSQL's protocol
      - ${BARNABAS_BIND:-127.0.0.1}:8085:8085 # Kafka Connect
    volumes:
      - data-3:/var/lib/barnabas
      - tables:/var/lib/barnabas-tables

volumes:
  data-1:
  data-2:
  data-3:
  tables:
