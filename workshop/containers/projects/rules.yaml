# Rules of Prometheus' JMX exporter, of the kind that Kafka's dashboards expect.
lowercaseOutputName: true
rules:
  - pattern: kafka.(\w+)<type=(.+), name=(.+)PerSec\w*, topic=(.+)><>Count
    name: kafka_$1_$2_$3_total
    type: COUNTER
    labels: {topic: $4}
  - pattern: kafka.(\w+)<type=(\w+), name=(\w+)><>Value
    name: kafka_$1_$2_$3
    type: GAUGE
