"""Starts Compose projects that were written for other Kafka images."""

from engine import HERE, HOME, EngineCase, barnabas, compile_clients, compose, get, until


class Projects(EngineCase):
    def test_apache_with_an_init_script_the_jmx_exporter_and_an_application(self):
        compile_clients()

        services = self.up(HERE / "projects/apache.yaml", wait=False, JARS=f"{HOME}/java")

        self.assertEqual(services["application"].exit_code(), 0)
        self.assertIn("received an order", services["application"].log())
        self.assertEqual(services["init"].log().splitlines(), [
            "share.version is already 2.", "Created topic orders.", "Completed updating config for client loader."
        ])
        # The tool must not load the broker's agent.
        self.assertEqual(services["broker"].shell("kafka-consumer-groups.sh --list").stdout, "shop\n")
        for series in ('kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} 1.0',
                       "kafka_controller_kafkacontroller_activecontrollercount 1.0"):
            until(series, lambda series=series: series in get("http://127.0.0.1:7071/metrics"), 30)

    def test_confluent_keeps_its_data_and_serves_jmx(self):
        broker = self.up(HERE / "projects/confluent.yaml")["broker"]
        broker.shell("echo one | /usr/bin/kafka-console-producer --bootstrap-server broker:29092 --topic orders")

        compose("down")
        compose("up", "--wait")

        self.assertEqual(barnabas("consume", "orders").stdout, "one\n")
        self.assertIn("Value=0", broker.shell(
            "kafka-jmx --jmx-url service:jmx:rmi:///jndi/rmi://localhost:9101/jmxrmi --one-time true --wait "
            "--report-format properties --object-name kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions"
        ).stdout)

    def test_bitnami_has_its_users_and_its_volume_and_a_closed_console(self):
        kafka = self.up(HERE / "projects/bitnami.yaml")["kafka"]
        kafka.await_health()

        for mechanism, module, user, password, code in (
            ("PLAIN", "plain.Plain", "ann", "of-ann", 0),
            ("PLAIN", "plain.Plain", "user", "bitnami", 1),
            ("SCRAM-SHA-512", "scram.Scram", "bob", "of-bob", 0),
        ):
            kafka.exec("tee", "/tmp/client", stdin=(
                f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\nsasl.jaas.config=org.apache.kafka."
                f'common.security.{module}LoginModule required username="{user}" password="{password}";'
            ))
            call = "/opt/bitnami/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --command-config /tmp/client"
            self.assertEqual(kafka.shell(f"{call} --list", check=False).returncode, code)
        kafka.shell("""export BARNABAS_COMMAND_CONFIG=/tmp/client
            kafka-cluster.sh cluster-id
            echo one | kafka-console-producer.sh --topic orders
            test -e /bitnami/kafka/data/barnabas.identity
            nc -z 127.0.0.1 9481
            ! nc -z kafka 9481""")
        self.assertEqual(kafka.exec("ls", "-A", "/var/lib/barnabas").stdout, "")
        self.assertIn("KAFKA_SCHEMA_REGISTRY_LISTENER=", kafka.log())
        self.assertNotRegex(kafka.log(), "KAFKA_CLIENT_|of-ann|of-controllers")
