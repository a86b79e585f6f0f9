# A project for apache/kafka, with an init script, the JMX exporter and an application. Only the image's name differs.
name: apache
services:
  broker:
    image: &kafka barnabas
    hostname: broker
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:7071:7071"]
    environment:
      CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /tmp/kraft-combined-logs
      KAFKA_OPTS: -javaagent:/opt/jmx/agent.jar=7071:/opt/jmx/rules.yaml
    volumes:
      - data:/tmp/kraft-combined-logs
      - ${JARS}/jmx_prometheus_javaagent.jar:/opt/jmx/agent.jar:ro
      - ./rules.yaml:/opt/jmx/rules.yaml:ro
    healthcheck:
      test: KAFKA_OPTS= /opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092
      interval: 5s
      retries: 20

  init:
    image: *kafka
    depends_on:
      broker: {condition: service_healthy}
    entrypoint: [/bin/sh, -ec]
    working_dir: /opt/kafka/bin
    command:
      - |
        ./kafka-features.sh --bootstrap-server broker:19092 upgrade --feature share.version=1
        ./kafka-topics.sh --bootstrap-server broker:19092 --create --if-not-exists --topic orders --partitions 3
        ./kafka-configs.sh --bootstrap-server broker:19092 --alter --entity-type clients --entity-name loader \
          --add-config producer_byte_rate=1048576

  application:
    # Any image with Java.
    image: barnabas
    depends_on:
      init: {condition: service_completed_successfully}
    volumes: ["${JARS}:/app:ro"]
    entrypoint: [/opt/barnabas/runtime/bin/java, -cp, "/app:/app/*", Application, "broker:19092"]

volumes:
  data:
