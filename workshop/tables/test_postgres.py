"""Runs docs/develop/postgres-to-table.md with PostgreSQL and Debezium."""

import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from datetime import date, datetime
from decimal import Decimal

from tables import PORTS, ROOT, WAIT_S, TableCluster, values

PROGRAMS = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent
KINDS = """
CREATE TYPE mood AS ENUM ('good');
CREATE TABLE kinds (a smallint, b text, big bigint, r real, d float8, p numeric(38, 4), n numeric, yes boolean,
  day date, t time, ts timestamp, tz timestamptz, u uuid, j jsonb, m mood, y bytea, list int[], usual int DEFAULT 5,
  large text, PRIMARY KEY (a, b));
INSERT INTO kinds SELECT a, 'ü', 9007199254740993, 0.5, 0.1, -1.2345, 3.125, true, '1969-12-31', '03:04:05.678901',
  '1969-12-31 23:59:58.123456', '2026-03-01 09:30:00.987654+01', gen_random_uuid(), '[true]', 'good', 'hi',
  '{41,NULL}', NULL, (SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i) FROM generate_series(1, 30) a;
ALTER TABLE kinds REPLICA IDENTITY FULL;
GRANT SELECT ON kinds TO debezium;
ALTER PUBLICATION shop ADD TABLE kinds;
"""
CHANGES = """
INSERT INTO kinds (a, b) VALUES (0, 'nulls');
UPDATE kinds SET a = -a WHERE a % 5 = 1;
ALTER TABLE kinds ALTER a TYPE bigint, ADD added date;
UPDATE kinds SET added = '2030-01-01' WHERE a % 2 = 0;
DELETE FROM kinds WHERE a % 3 = 1;
"""
TYPES = ("long; string; long; %s; double; decimal(38, 4); string; boolean; date; string; timestamp; timestamptz; "
         "string; string; string; binary; list<int>; int; string; date")
# From PostgreSQL's text, by the column's type in the table.
PARSERS = {"string": str, "decimal": Decimal, "date": date.fromisoformat,
           "timestamp": datetime.fromisoformat, "timestamptz": datetime.fromisoformat,
           "binary": lambda text: bytes.fromhex(text[2:])}


def blocks(language):
    return re.findall(f"```{language}\n(.*?)```", (ROOT / "docs/develop/postgres-to-table.md").read_text(), re.S)


@contextlib.contextmanager
def postgres(port):
    # PostgreSQL refuses to run as root.
    user = "nobody" if os.getuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder:
        def control(*arguments):
            subprocess.run([PROGRAMS / "pg_ctl", "-sD", "data", *arguments], cwd=folder, user=user, check=True)
        if user:
            shutil.chown(folder, user)
        control("init", "-o", "-U postgres -A trust -E UTF8 --locale=C --no-sync")
        control("start", "-l", "log", "-o", f"-h 127.0.0.1 -p {port} --unix_socket_directories= --wal_level=logical")
        try:
            yield
        finally:
            control("stop", "-m", "immediate")


class Postgres(unittest.TestCase):
    maxDiff = 4000

    def test_the_page_gives_equal_tables(self):
        self.port = next(PORTS)
        with postgres(self.port), TableCluster("postgres") as self.cluster:
            cluster = self.cluster
            self.sql("CREATE DATABASE shop", "postgres")
            self.sql(blocks("sql")[0] + KINDS)
            cluster.begin({"connect.listener": f"127.0.0.1:{next(PORTS)}",
                           "connect.jvm.options": "-XX:TieredStopAtLevel=1"})
            cluster.create("shop.public.kinds")
            cluster.create("avro.public.kinds")
            (cluster.root / "secrets.properties").write_text("shop=unchecked")
            (cluster.root / "shop.properties").write_text(
                blocks("properties")[0].replace("5432", str(self.port)).replace("/etc/barnabas", str(cluster.root)))

            for line in blocks("sh")[0].splitlines():
                cluster.ask(line.removeprefix("./barnabas"))
            cluster.ask("connect add postgres --file shop.properties --name avro --set slot.name=avro"
                        " --set topic.prefix=avro --set key.converter=io.confluent.connect.avro.AvroConverter"
                        " --set value.converter=io.confluent.connect.avro.AvroConverter")
            self.await_equal_tables()
            self.sql(blocks("sql")[1] + CHANGES)

            self.await_equal_tables()
            names = {}
            exec(blocks("python")[0].replace("http://127.0.0.1:9481", cluster.url()), names)
            self.assertCountEqual(names["orders"]["note"].to_pylist(), [None, "a new column"])
            for topic, real in (("shop.public.kinds", "double"), ("avro.public.kinds", "float")):
                fields = cluster.table(topic).schema().fields[1:]
                self.assertEqual("; ".join(str(each.field_type) for each in fields), TYPES % real)

    def sql(self, statements, database="shop"):
        return subprocess.check_output([PROGRAMS / "psql", "-XqAt", "-vON_ERROR_STOP=1", "-h127.0.0.1", "-Upostgres",
                                        f"-p{self.port}", database], input=statements, text=True).splitlines()

    def await_equal_tables(self):
        deadline = time.monotonic() + WAIT_S
        for topic in ("shop.public.orders", "shop.public.kinds", "avro.public.kinds"):
            while True:
                table = self.cluster.table(topic)
                if self.cluster.await_table(topic)["contents"]["errors"]:
                    self.fail(values(self.cluster.rows(topic, "kafka_errors")))
                try:
                    self.assertCountEqual(values(table.scan().to_arrow().to_pylist()), self.source_rows(topic, table))
                    break
                except AssertionError:
                    if time.monotonic() > deadline:
                        raise
                    time.sleep(0.5)

    def source_rows(self, topic, table):
        types = {each.name: str(each.field_type).split("(")[0] for each in table.schema().fields}
        lines = self.sql("SELECT (SELECT json_object_agg(key, value) FROM json_each_text(to_json(source)))"
                         f" FROM {topic.split('.')[-1]} source")
        return [{name: text and PARSERS.get(types.get(name, "string"), json.loads)(text)
                 for name, text in json.loads(line).items()} for line in lines]
