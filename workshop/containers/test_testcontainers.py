"""Starts the image with Testcontainers' Kafka modules, as the manual says to, and sends a record through it."""

from engine import HERE, HOME, JDK, EngineCase, compile_clients, run


class Testcontainers(EngineCase):
    def test_java(self):
        compile_clients()

        # Podman 4.3 has version 1.41 of Docker's API.
        ended = run(JDK / "bin/java", "-Dapi.version=1.41", "-cp", f"{HOME}/java:{HOME}/java/*", "KafkaContainers")

        self.assertEqual(ended.stdout, "received an order\n" * 3)

    def test_node(self):
        run("podman", "tag", "barnabas", "docker.io/library/barnabas:8.0.0")
        self.addCleanup(run, "podman", "rmi", "barnabas:8.0.0")

        ended = run("node", HERE / "clients/kafka-container.cjs", NODE_PATH=f"{HOME}/node/node_modules")

        self.assertEqual(ended.stdout, "end offset 1\n")
