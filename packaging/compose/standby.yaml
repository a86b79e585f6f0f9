# Two clusters of one node, east and its standby west, without authentication. Their ports are published on this
# machine's loopback address only.
#   docker compose -f standby.yaml up --wait
# docs/deploy/containers.md describes the variables.
#
# A copier waits while its cluster is the primary. So once both run, the right one copies after each switch.
name: barnabas-standby

x-container: &container
  image: ${BARNABAS_IMAGE:-barnabas}
  restart: unless-stopped
  stop_grace_period: 1m
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  mem_limit: ${BARNABAS_MEMORY:-4g}
  ulimits:
    nofile: 65536
  healthcheck:
    test: [CMD, /opt/barnabas/image/ready]
    interval: 5s
    timeout: 5s
    start_period: 5m

x-settings: &settings
  # INSIDE is for other containers, OUTSIDE for the published port.
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_METRICS_LISTENER: 0.0.0.0:9404
  # The node refuses another address than loopback, unless that is allowed. Remove both lines when you secure it.
  PUBLISHED_ADDRESS: ${BARNABAS_BIND:-127.0.0.1}
  PUBLISH_UNAUTHENTICATED: ${BARNABAS_ALLOW_UNAUTHENTICATED:-false}
  BARNABAS_BOOTSTRAP_SERVER: 127.0.0.1:19092

x-copier: &copier
  <<: *container
  entrypoint: [/opt/barnabas/image/copier]
  mem_limit: 512m
  read_only: true
  tmpfs: [/tmp]
  # The image's check is for a broker.
  healthcheck:
    disable: true

services:
  east:
    <<: *node
    hostname: east
    environment:
      <<: *settings
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://east:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9092
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9481
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9092:9092 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9481:9481 # console and schema registry
    volumes:
      - east:/var/lib/barnabas

  west:
    <<: *node
    hostname: west
    environment:
      <<: *settings
      KAFKA_LISTENERS: INSIDE://:19092,OUTSIDE://:9093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://west:19092,OUTSIDE://${BARNABAS_HOST:-127.0.0.1}:9093
      KAFKA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:9482
    ports:
      - ${BARNABAS_BIND:-127.0.0.1}:9093:9093 # Kafka
      - ${BARNABAS_BIND:-127.0.0.1}:9482:9482 # console and schema registry
    volumes:
      - west:/var/lib/barnabas

  west-copier:
    <<: *copier
    command: [--from, "east:19092", -b, "west:19092"]
    depends_on:
      east: {condition: service_healthy}
      west: {condition: service_healthy}

  # Start it only when west is the standby: it would make an empty east the standby of west.
  #   docker compose -f standby.yaml up --detach east-copier
  east-copier:
    <<: *copier
    command: [--from, "west:19092", -b, "east:19092"]
    profiles: [back]

volumes:
  east:
  west:
