"""Starts the image in the steps of Testcontainers' KafkaContainer for Java. The library itself needs an engine."""

from containers import Container, ContainerCase, Host, PublishedPort, barnabas, until


class Steps(ContainerCase):
    def test_a_script_that_arrives_later_starts_the_broker_with_the_mapped_port(self):
        host = Host()
        self.hosts.set({"0123456789ab": host.ip})
        PublishedPort(self, ("127.0.0.1", 32768), lambda: (host.ip, 9092))
        env = {"KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "broker,controller",
               "KAFKA_LISTENERS": "PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094",
               "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "PLAINTEXT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT",
               "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
               "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094", "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": str(2**63 - 1)}
        script = ("#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:32768,BROKER://0123456789ab:9093\n"
                  "/etc/kafka/docker/run\n")
        node = Container(self, "barnabas-broker", host, "0123456789ab", env, command=[
            "/opt/barnabas/image/run", "sh", "-c", "until [ -x /tmp/start ]; do sleep 0.1; done; /tmp/start"])

        node.exec("sh", "-c", "cat >/tmp/start && chmod +x /tmp/start", stdin=script)
        until("the line that Testcontainers waits for", lambda: "Transitioning from RECOVERY to RUNNING" in node.log.read_text())

        barnabas("produce", "orders", "-b", "localhost:32768", stdin="one\n")
        self.assertEqual(barnabas("consume", "orders", "-b", "localhost:32768").stdout, "one\n")
