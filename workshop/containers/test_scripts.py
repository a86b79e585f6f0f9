"""Calls Apache Kafka's scripts in the images."""

import re
from concurrent.futures import ThreadPoolExecutor

from engine import HERE, HOME, ROOT, EngineCase, barnabas, compose

SETTINGS = """node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
log.dirs=/var/lib/barnabas
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
group.initial.rebalance.delay.ms=0
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
"""
JAVA = "/opt/barnabas/runtime/bin/java -XX:TieredStopAtLevel=1 -Xmx512m -cp '/jars/*'"
APACHE = f"{JAVA} kafka.tools.StorageTool format -t $CLUSTER_ID -c /tmp/settings; {JAVA} kafka.Kafka"


def outcome(node, call):
    ended = node.shell(f"set -o pipefail; B='--bootstrap-server localhost:9092'; {call}", check=False)
    assert "NoClassDefFoundError" not in ended.stdout + ended.stderr, ended
    return re.sub(r"TopicId: \S+", "TopicId", ended.stdout) + f"exit code {ended.returncode}\n"


class FullImage(EngineCase):
    def test_output_and_exit_codes_are_those_on_apache_kafka(self):
        nodes = [
            self.start("-v", f"{HOME}/java:/jars:ro", "-e", "CLUSTER_ID=4L6g3nShT-eMCtK--X86sw", "barnabas",
                       "sh", "-ec", f"echo '{SETTINGS}' >/tmp/settings; {command} /tmp/settings")
            for command in (APACHE, "kafka-server-start.sh")
        ]

        for call in (HERE / "calls.txt").read_text().splitlines():
            with self.subTest(call), ThreadPoolExecutor() as pool:
                call, fails, _ = call.partition(" # fails")
                theirs, ours = pool.map(outcome, nodes, [call] * 2)
                self.assertEqual(theirs, ours)
                self.assertIn(f"exit code {1 if fails else 0}\n", ours)

    def test_every_tool_finds_its_classes(self):
        node = self.start("barnabas")

        for name in re.findall(r"(?m)^(\S+) ", (ROOT / "packaging/image/scripts").read_text()):
            with self.subTest(name):
                self.assertRegex(outcome(node, f"kafka-{name} --help 2>&1"), "(?i)usage|Option +Description")


class BothImages(EngineCase):
    def test_calls_of_earlier_releases_work(self):
        for image in ("barnabas", "barnabas-broker"):
            self.start(image).shell("""kafka-topics --create --topic orders
                echo k:v | kafka-console-producer --broker-list localhost:9092 --topic orders \\
                  --property parse.key=true --property key.separator=:
                kafka-console-consumer --topic orders --from-beginning --max-messages 1 | grep -x v
                kafka-topics -b PLAINTEXT://localhost:9092 --list | grep -x orders
                kafka-broker-api-versions
                kafka-metadata-quorum describe --status
                kafka-storage random-uuid
                BARNABAS_KAFKA_TOOLS=false kafka-topics --describe --topic orders --json""")

    def test_enabling_share_groups_as_for_kafka_4_1_succeeds(self):
        for image in ("barnabas", "barnabas-broker"):
            said = outcome(self.start(image), "kafka-features $B upgrade --feature share.version=1")

            self.assertEqual(said, "share.version is already 2.\nexit code 0\n")

    def test_an_unsupported_call_is_not_an_empty_result(self):
        calls = {
            "barnabas": ["kafka-storage info", "kafka-dump-log --files a.log"],
            "barnabas-broker": ["kafka-get-offsets $B", "kafka-topics $B --describe --topics-with-overrides",
                                "kafka-consumer-groups $B --list --no-such-option",
                                "kafka-configs $B --describe --entity-type clients"],
        }
        for image in calls:
            node = self.start(image)
            for call in calls[image]:
                self.assertRegex(outcome(node, call), "^Error: unsupported.*\nexit code 2", call)
            failed = outcome(node, "kafka-topics $B --describe --unavailable-partitions --topic missing")
            self.assertRegex(failed, "^Error while executing topic command.*\nexit code 1")

    def test_partitions_of_a_stopped_broker_are_listed(self):
        node = self.up(ROOT / "packaging/compose/three-nodes.yaml")["kafka-1"]
        node.shell("""kafka-topics --create --topic pair --replica-assignment 1:2,1:3 --config min.insync.replicas=2
            kafka-topics --create --topic single --replica-assignment 3 --config min.insync.replicas=1""")

        compose("stop", "kafka-3")
        barnabas("cluster", "wait", "--node", 3)

        for option, expected in {
            "under-replicated": [("pair", "1"), ("single", "0")],
            "under-min-isr": [("pair", "1"), ("single", "0")],
            "unavailable": [("single", "0")],
            "at-min-isr": [("pair", "0")],
        }.items():
            # Without the tools, the script is that of the broker-only image.
            for tools in ("true", "false"):
                with self.subTest(option, tools=tools):
                    call = f"BARNABAS_KAFKA_TOOLS={tools} kafka-topics --describe --{option}-partitions"
                    found = re.findall(r"\tTopic: ([a-z]+)\tPartition: (\d)", node.shell(call).stdout)
                    self.assertEqual(sorted(found), expected)
