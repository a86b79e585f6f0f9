"""Each engine runs its recipe from the manual, on the flights."""

import ast
import contextlib
import io
import json
import os
import subprocess
import unittest

import duckdb
from lost_quorum import eventually
from recipes import blocks, write_flights
from tables import PORTS, ROOT, WAIT_S, TableCluster, seaweedfs, server

TRINO = ROOT / "target/tables/trino"


def clickhouse(cluster, statements):
    done = subprocess.run(["node", ROOT / "workshop/tables/clickhouse.cjs"], input=statements, text=True,
                          env=os.environ | {"NODE_PATH": str(ROOT / "target/tables/clickhouse/node_modules")},
                          cwd=cluster.root, timeout=WAIT_S, capture_output=True)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@contextlib.contextmanager
def trino(cluster, catalog):
    """Yields a function that runs a query. The server has only the plug-in for Iceberg."""
    home, port, installed = cluster.root / "trino", next(PORTS), TRINO / "opt/trino-server"
    url = f"http://127.0.0.1:{port}"
    (home / "etc/catalog").mkdir(parents=True)
    (home / "plugin").mkdir()
    (home / "plugin/iceberg").symlink_to(installed / "plugin/iceberg")
    (home / "etc/catalog/barnabas.properties").write_text(catalog)
    (home / "etc/config.properties").write_text(
        f"node.environment=test\nnode.bind-ip=127.0.0.1\nnode.internal-address=127.0.0.1\n"
        f"http-server.http.port={port}\ndiscovery.uri={url}\nplugin.dir={home}/plugin\n")

    def attempt(text):
        user = {"X-Trino-User": "test"}
        page, rows = cluster.http.post(f"{url}/v1/statement", text, headers=user, timeout=WAIT_S).json(), []
        while "nextUri" in page:
            page = cluster.http.get(page["nextUri"], headers=user, timeout=WAIT_S).json()
            rows += page.get("data", [])
        return page.get("error", {}), rows

    def query(text):
        error, rows = {}, []

        def finds_node():
            nonlocal error, rows
            error, rows = attempt(text)
            return error.get("errorName") != "NO_NODES_AVAILABLE"

        # Trino accepts queries before it has discovered its own node.
        eventually("Trino has a node for the catalog", finds_node)
        assert not error, error
        return rows

    with server([TRINO / "bin/java", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-Djdk.attach.allowAttachSelf=true",
                 "-Dconfig=etc/config.properties", "-cp", f"{installed}/lib/*", "io.trino.server.TrinoServer"],
                port, home / "log"):
        for stage in ("Loading plugin", "Added catalog barnabas", "SERVER STARTED"):
            eventually(f"Trino logs {stage}", lambda text=stage: text in (home / "log").read_text())
        yield query


class InFolder(unittest.TestCase):
    endpoint = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TableCluster("engines"))
        cls.cluster.begin(cls.settings())
        cls.expected = write_flights(cls.cluster)

    @classmethod
    def settings(cls):
        return {}

    def recipe(self, engine, topic="flights"):
        return blocks(engine, {
            "http://127.0.0.1:9481": self.cluster.url(), "http://127.0.0.1:9000": self.endpoint or "",
            "BUCKET": "tables", "ACCESS_KEY": "tables", "SECRET_KEY": "tables-secret",
            "kafka.flights": f"kafka.{topic}"})

    def test_pyiceberg_polars_and_duckdb(self):
        duckdb.sql("SET autoinstall_known_extensions = false")
        for topic, expected in self.expected.items():
            variables = {}
            for engine in ("PyIceberg", "Polars", "DuckDB"):
                with self.subTest(engine=engine, topic=topic), contextlib.redirect_stdout(io.StringIO()) as printed:
                    exec(self.recipe(engine, topic)[0], variables)

                    rows = ast.literal_eval(printed.getvalue())
                    self.assertEqual([list(row.values() if isinstance(row, dict) else row) for row in rows], expected)

    def test_clickhouse(self):
        for topic, expected in self.expected.items():
            in_folder, in_bucket, query = self.recipe("ClickHouse", topic)

            self.assertEqual(clickhouse(self.cluster, (in_bucket if self.endpoint else in_folder) + query), expected)

    def test_clickhouse_without_the_catalog(self):
        for topic, expected in self.expected.items():
            location = self.cluster.table(topic).location()
            source = (f"icebergS3('{location.replace('s3:/', self.endpoint)}', 'tables', 'tables-secret')"
                      if self.endpoint else f"icebergLocal('{location.removeprefix('file://')}')")
            query = self.recipe("ClickHouse")[2].replace("barnabas.`kafka.flights`", source)

            self.assertEqual(clickhouse(self.cluster, query), expected)

    def test_trino(self):
        catalog, bucket, _ = self.recipe("Trino")

        with trino(self.cluster, catalog + (bucket if self.endpoint else "")) as query:
            for topic, expected in self.expected.items():
                self.assertEqual(query(self.recipe("Trino", topic)[2]), expected)


class InBucket(InFolder):
    @classmethod
    def settings(cls):
        cls.endpoint = cls.enterClassContext(seaweedfs(cls.cluster.root / "store"))
        return {"iceberg.warehouse": f"s3://tables/lake?endpoint={cls.endpoint}"}

    def test_the_settings_of_a_reader_take_precedence_over_the_hints(self):
        own = {"s3.endpoint": self.endpoint.replace("127.0.0.1", "localhost"), "client.region": "eu-north-1"}

        hinted, overridden = (self.cluster.catalog(**each).load_table("kafka.flights") for each in ({}, own))

        self.assertEqual([hinted.io.properties[key] for key in own], [self.endpoint, "eu-west-1"])
        self.assertEqual({key: overridden.io.properties[key] for key in own}, own)
        self.assertEqual(len(overridden.scan().to_arrow()), 20_000)
