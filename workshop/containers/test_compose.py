"""Starts the Compose files with Docker Compose, and uses them through their published ports."""

import json
import socket
import struct
import tempfile
import unittest
from pathlib import Path

from engine import HOME, ROOT, EngineCase, barnabas, compose, get, resolve, run, until

FILES = ROOT / "packaging/compose"
EARLIER = {"0.3": "f3cb6aa3", "0.4": "7b3516f45", "0.5": "e28843334"}
QUERY = "SELECT name FROM people LIMIT 1"
STREAM = "CREATE STREAM people (name STRING) WITH (kafka_topic='people', value_format='JSON')"


class ComposeCase(EngineCase):
    def assert_sql_answers(self, address):
        barnabas("produce", "people", "-b", address, stdin='{"name": "Ada"}\n')
        barnabas("sql", "-b", address, "-e", STREAM)
        self.assertIn("Ada", barnabas("sql", "-b", address, "-e", QUERY).stdout)

    def assert_speaks_postgres(self, port):
        with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
            connection.sendall(struct.pack(">II", 8, 80877103))  # SSLRequest
            self.assertEqual(connection.recv(1), b"N")


class Files(ComposeCase):
    def test_ports_are_on_loopback_unless_the_user_asks(self):
        for file in ("one-node.yaml", "three-nodes.yaml", "standby.yaml"):
            for variables, address in (({}, "127.0.0.1"), ({"BARNABAS_BIND": "0.0.0.0"}, "0.0.0.0")):
                services = resolve(FILES / file, **variables)["services"].values()
                ports = [port for each in services for port in each.get("ports", [])]
                self.assertEqual({port["host_ip"] for port in ports}, {address})


class Exposure(unittest.TestCase):
    def test_a_node_that_is_published_beyond_loopback_starts_only_with_consent(self):
        # The image's entry point runs outside of a container, with a command that prints its arguments as the broker.
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "barnabas").symlink_to("/bin/echo")
        run(ROOT / "packaging/image/install", folder)
        consent = {"BARNABAS_ALLOW_UNAUTHENTICATED": "true"}
        for variables, starts in (({}, True), ({"BARNABAS_BIND": "127.0.0.2"}, True),
                                  ({"BARNABAS_BIND": "[::1]"}, True),
                                  ({"BARNABAS_BIND": "0.0.0.0"}, False), ({"BARNABAS_BIND": "[::]"}, False),
                                  ({"BARNABAS_BIND": "0.0.0.0", **consent}, True)):
            nodes = [each for file in FILES.glob("*.yaml") for each in resolve(file, **variables)["services"].values()
                     if "ports" in each]
            self.assertEqual(len(nodes), 6)
            for node in nodes:
                ended = run(folder / "opt/barnabas/image/run", check=False, PATH=f"{folder}:/usr/bin:/bin",
                            **node["environment"])

                refused = "set BARNABAS_ALLOW_UNAUTHENTICATED=true" in ended.stderr
                self.assertEqual(("start /" in ended.stdout, refused), (starts, not starts), (variables, ended))


class OneNode(ComposeCase):
    def test_every_port_serves_and_a_new_container_has_the_data(self):
        node = self.up(FILES / "one-node.yaml", BARNABAS_CONNECT="true")["kafka"]

        self.assert_sql_answers("127.0.0.1:9092")
        self.assert_speaks_postgres(5488)
        self.assertIn("people", get("http://127.0.0.1:9481/console/api/v1/topics"))
        self.assertEqual(get("http://127.0.0.1:9481/subjects"), "[]")
        barnabas("connect", "list")
        self.assertEqual(get("http://127.0.0.1:8083/connectors"), "[]")

        compose("stop")
        self.assertEqual(node.exit_code(), 0)
        compose("down")
        compose("up", "--wait")
        self.assertIn("Ada", node.exec("barnabas", "consume", "people").stdout)


class ThreeNodes(ComposeCase):
    def test_the_cluster_serves_without_a_node(self):
        nodes = self.up(FILES / "three-nodes.yaml")
        self.assert_sql_answers("127.0.0.1:9093")
        self.assert_speaks_postgres(5489)
        for port in (9481, 9482, 9483):
            self.assertIn("<html", get(f"http://127.0.0.1:{port}/console/"))
        barnabas("topics", "create", "orders", "--partitions", 3)

        compose("kill", "kafka-1")
        refused = barnabas("cluster", "wait", "--hold", "3s", "-b", "127.0.0.1:9094", check=False)
        barnabas("produce", "orders", "-b", "127.0.0.1:9094", stdin="a\nb\nc\n")
        down = barnabas("cluster", "wait", "--node", 1, "-b", "127.0.0.1:9094")
        compose("start", "kafka-1")
        nodes["kafka-1"].await_health()

        self.assertEqual((refused.returncode, down.stdout), (1, "node 1 is down\n"))
        nodes["kafka-1"].exec("barnabas", "cluster", "wait", "--hold", "30s")
        self.assertEqual(sorted(barnabas("consume", "orders").stdout.split()), ["a", "b", "c"])

    def test_another_node_continues_a_table_that_other_containers_read(self):
        nodes = self.up(FILES / "three-nodes.yaml")
        barnabas("produce", "orders", stdin="a\nb\n")
        self.assertIn("http://127.0.0.1:948", barnabas("tables", "create", "orders", "--interval", "1s").stdout)
        nodes["kafka-1"].await_rows("orders", 2)
        writer = json.loads(get("http://127.0.0.1:9481/iceberg/status"))["tables"][0]["status"]["node"]
        other = writer % 3 + 1

        compose("kill", f"kafka-{writer}")
        barnabas("produce", "orders", "-b", f"127.0.0.1:{9091 + other}", stdin="c\n")

        nodes[f"kafka-{other}"].await_rows("orders", 3)
        table = json.loads(get(f"http://127.0.0.1:{9480 + other}/iceberg/v1/namespaces/kafka/tables/orders"))
        run("podman", "run", "--user=1234:1234", "--group-add=0", "--entrypoint=grep",
            "-v", "barnabas-cluster_tables:/var/lib/barnabas-tables:ro", "barnabas",
            "-rl", "PAR1", table["metadata"]["location"].removeprefix("file:"))


class EarlierReleases(ComposeCase):
    def test_their_files_start_this_image_unchanged(self):
        for release, commit in EARLIER.items():
            for name, address in ("one-node", "127.0.0.1:9092"), ("three-nodes", "127.0.0.1:9093"):
                with self.subTest(release=release, file=name):
                    file = HOME / f"{name}-{release}.yaml"
                    file.write_text(run("git", "-C", ROOT, "show", f"{commit}:packaging/compose/{name}.yaml").stdout)
                    try:
                        self.up(file)
                        self.assert_sql_answers(address)
                        self.assertIn("people", get("http://127.0.0.1:9481/console/api/v1/topics"))
                        barnabas("cluster", "-b", address)
                    finally:
                        self.tearDown()


class Standby(ComposeCase):
    def test_west_follows_east_and_a_replaced_copier_stays_idle(self):
        east, west = "127.0.0.1:9092", "127.0.0.1:9093"
        copier = self.up(FILES / "standby.yaml", BARNABAS_IMAGE="barnabas-broker")["west-copier"]
        barnabas("produce", "orders", "-b", east, stdin="one\n")
        until("the copy", lambda: barnabas("consume", "orders", "-b", west, check=False).stdout == "one\n")

        barnabas("standby", "follow", "--once", "--from", east, "-b", west)
        until("the copier's end", lambda: "stays idle" in copier.log())
        compose("kill", "east")
        barnabas("standby", "promote", "--execute", "-b", west)
        barnabas("produce", "orders", "-b", west, stdin="two\n")
        compose("stop", "west-copier")

        self.assertEqual(barnabas("consume", "orders", "-b", west).stdout, "one\ntwo\n")
        self.assertEqual((copier.exit_code(), copier.log().count("can be promoted")), (0, 1))


class BrokerOnly(ComposeCase):
    def test_the_packages_are_below_90_mb(self):
        # A CI job pulls the image at each run, and should wait less than 10 s for that: 90 MB take 7 s at 100 Mbit/s.
        # The image has about 70 MB, which leaves a fifth to spare.
        sizes = {file.name: file.stat().st_size for file in (ROOT / "target/images").glob("barnabas-broker*")}

        self.assertEqual(len(sizes), 2)
        self.assertLess(max(sizes.values()), 90_000_000, sizes)

    def test_the_image_has_all_but_sql_and_connect_and_says_so(self):
        node = self.up(FILES / "one-node.yaml", BARNABAS_IMAGE="barnabas-broker", BARNABAS_CONNECT="true")["kafka"]
        schemas = {"avsc": '{"type": "record", "name": "A", "fields": [{"name": "n", "type": "int"}]}',
                   "proto": 'syntax = "proto3"; message A { int32 n = 1; }',
                   "json": '{"type": "object", "properties": {"n": {"type": "integer"}}}'}

        for codec in ("gzip", "snappy", "lz4", "zstd"):
            node.exec("barnabas", "produce", "codecs", "-z", codec, stdin=f"grüße-{codec}\n")
        for kind, schema in schemas.items():
            node.exec("tee", f"/tmp/a.{kind}", stdin=schema)
            node.exec("barnabas", "produce", kind, "--value-schema", f"/tmp/a.{kind}", stdin='{"n": 7}\n')
            self.assertEqual(json.loads(node.exec("barnabas", "consume", kind, "--decode").stdout), {"n": 7})
        node.exec("barnabas", "secure", "--no-start", "--dir", "/tmp/secure", "--host", "kafka")
        node.exec("test", "-s", "/opt/barnabas/share/doc/docs/README.md")

        self.assertEqual(barnabas("consume", "codecs").stdout.count("grüße"), 4)
        self.assertIn("zstd", get("http://127.0.0.1:9481/console/api/v1/topics/codecs/records?order=oldest"))
        self.assertIn("broker-only package, without SQL", get("http://127.0.0.1:9481/console/api/v1/sql"))
        self.assertIn("broker-only package, without Kafka Connect", node.log())
        for command, part in ((["sql", "-e", QUERY], "SQL"), (["connect", "list"], "Kafka Connect")):
            refused = node.exec("barnabas", *command, check=False)
            self.assertEqual(refused.returncode, 1)
            self.assertIn(f"broker-only package, without {part}; install the full", refused.stderr)
