"""Follows docs/operate/upgrade.md on three nodes of the previous release under load, and restores its backup.

All workloads process the same events, whose ids count from 0. So each output has one right content.
"""

import collections
import functools
import json
import re
import time
import unittest

from loaded_cluster import LoadedCluster
from releases import built
from rig import HOME, say

PREVIOUS, LEVEL_BEFORE, LEVEL_AFTER = "0.5", 7, 8
READ_ALL = r"read events|copies_.*|lines_.*|dlq\..*|PAIRS|TOTALS_.*"
COPY = ("copy classic", "copy consumer")
STRINGS = "org.apache.kafka.connect.storage.StringConverter"


def totals(name, source, window=""):
    return f"""CREATE TABLE totals_{name} WITH (VALUE_FORMAT='JSON', PARTITIONS=1) AS
      SELECT k, AS_VALUE(k) AS digit, COUNT(*) AS n, SUM(id) AS total FROM {source} {window} GROUP BY k;"""


def has_events(cluster, output, count, exactly):
    """Whether an output has the first events. Fails if it has any that it must never have."""
    rows = cluster.seen(output)
    if output.startswith("TOTALS"):
        newest = collections.defaultdict(lambda: (0, 0))
        for row in rows:
            assert row["DIGIT"] >= 0 and row["N"] > newest[row["DIGIT"]][0], f"{output}: {row} follows {newest}"
            newest[row["DIGIT"]] = row["N"], row["TOTAL"]
        if any(newest[digit][0] < count // 10 for digit in range(10)):
            return False
        right = {digit: (count // 10, sum(range(digit, count, 10))) for digit in range(10)}
        assert not exactly or newest == right, f"{output} has {newest} instead of {right}"
        return True
    ids = collections.Counter(row["ID"] for row in rows)
    expected = set(range(3, count, 10) if output.startswith("dlq") else range(count))
    wrong = [each for each in ids if each not in expected and (exactly or each < count)]
    assert not wrong, f"{output} must not have {wrong}"
    # Queues deliver at least once. Load.java checks that a finished record never returns.
    assert "queue" in output or len(ids) == len(rows), f"{output} has duplicates: {ids.most_common(10)}"
    return expected <= ids.keys()


def await_events(cluster, outputs, count, exactly=False):
    for output in outputs:
        cluster.until(f"{output} has {count} events", functools.partial(has_events, cluster, output, count, exactly))


class Upgrade(unittest.TestCase):
    maxDiff = None

    def test_upgrade_roll_back_upgrade_finalize_and_restore(self):
        with LoadedCluster("upgrade", 3) as self.cluster, LoadedCluster("restore", 1) as self.copy:
            for step in (self.begin, self.upgrade_one_node, self.upgrade, self.roll_back, self.upgrade_again,
                         self.finalize, self.count, self.restore):
                began = time.monotonic()
                step()
                say(f"{step.__name__}: {time.monotonic() - began:.0f} s")

    def begin(self):
        cluster, self.phases, self.schemas = self.cluster, [], []
        self.outputs = ["events", "copies_classic", "copies_consumer"]
        cluster.begin(built(PREVIOUS))
        for topic in self.outputs:
            cluster.tool(f"topics create {topic} --partitions 3")
        cluster.tool("configs set --topic events remote.storage.enable=true local.retention.ms=1000")
        cluster.tool("tables create events --interval 1s --columns", "ID INT")
        cluster.load("write events", *COPY, READ_ALL)
        cluster.tool("configs set --all-brokers sql.node=1")
        cluster.tool("connect plugins add org.apache.kafka:connect-file:4.3.1")
        for name in ("events", "copies_classic"):
            cluster.sql(f"""CREATE STREAM {name} (id INT, k INT, ts BIGINT)
                              WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', TIMESTAMP='ts');""")
        cluster.sql("""CREATE STREAM in_avro WITH (VALUE_FORMAT='AVRO', PARTITIONS=1) AS SELECT * FROM events;
                       CREATE STREAM pairs WITH (PARTITIONS=1) AS SELECT e.id AS joined, AS_VALUE(c.id) AS id
                         FROM events e JOIN copies_classic c WITHIN 1 HOUR ON e.id = c.id;""")
        self.outputs.append("PAIRS")
        self.phase("before", upgraded=())
        cluster.tool("backup saved")

    def upgrade_one_node(self):
        self.cluster.install(HOME)
        self.cluster.tool("cluster upgrade --node 3 --execute")
        self.assertIn("upgrade", self.cluster.tool("cluster finalize --execute", code=1))
        self.phase("mixed", upgraded=(3,))

    def upgrade(self):
        self.cluster.tool("cluster upgrade --execute")
        self.phase("upgraded", upgraded=(1, 2, 3))

    def roll_back(self):
        cluster = self.cluster
        cluster.install(built(PREVIOUS))
        cluster.tool("cluster restart --execute", home=HOME)
        self.phase("back", upgraded=())
        self.saved_count, self.saved_phases = len(cluster.seen("written")), list(self.phases)
        self.saved_schemas = self.schemas
        cluster.tool("backup saved")
        self.saved_work = {name: cluster.seen(name) for name in self.outputs if name.startswith("queue")}

    def upgrade_again(self):
        self.cluster.install(HOME)
        self.cluster.tool("cluster upgrade --execute")
        self.phase("again", upgraded=(1, 2, 3))

    def finalize(self):
        self.cluster.tool("cluster finalize --execute")
        self.phase("finalized", upgraded=(1, 2, 3), level=LEVEL_AFTER)

    def phase(self, name, upgraded, level=LEVEL_BEFORE):
        """Adds a workload of each kind, and waits until all workloads have processed new events."""
        cluster = self.cluster
        nodes = json.loads(cluster.tool("cluster releases --json"))
        self.assertEqual([(not node["release"].startswith(PREVIOUS), node["level"]) for node in nodes],
                         [(node in upgraded, level) for node in cluster.nodes])
        self.phases.append(name)
        self.add_schema(name)
        self.add_queue(name)
        self.add_connector(name)
        self.add_query(name)
        self.outputs += [f"queue_{name}", f"dlq.queue_{name}", f"lines_{name}", f"TOTALS_{name.upper()}"]
        await_events(cluster, self.outputs, len(cluster.seen("written")) + 20)
        self.await_table_and_tier(len(cluster.seen("written")))

    def add_schema(self, name):
        cluster = self.cluster
        fields = [{"name": each, "type": "int", "default": 0} for each in self.phases]
        (cluster.root / "phase.avsc").write_text(json.dumps({"type": "record", "name": "Phase", "fields": fields}))
        cluster.tool("produce phases --value-schema phase.avsc", input=json.dumps(dict.fromkeys(self.phases, 1)))
        for kind, schema in (("JSON", json.dumps({"type": "object", "title": name})),
                             ("PROTOBUF", f'syntax = "proto3"; message M {{ map<string, int32> {name} = 1; }}')):
            cluster.http("schema.registry", f"/subjects/{name}-{kind}/versions", {"schemaType": kind, "schema": schema})
        self.check_schemas(cluster, self.schemas, self.phases)
        self.schemas = cluster.http("schema.registry", "/schemas")

    def check_schemas(self, cluster, schemas, phases):
        for node in cluster.nodes:
            present = cluster.http("schema.registry", "/schemas", node=node)
            self.assertEqual([each for each in schemas if each not in present], [], present)
        self.assertCountEqual(map(json.loads, cluster.tool("consume phases --decode").splitlines()),
                              [dict.fromkeys(phases[:at + 1], 1) for at in range(len(phases))])

    def add_queue(self, name):
        self.cluster.tool(f"configs set --group queue_{name} share.isolation.level=read_committed")
        self.cluster.tool(f"queues set queue_{name} --from earliest --backoff 1s --lock 15s --attempts 10",
                          "--dead-letter-topic", f"dlq.queue_{name}")
        self.cluster.load(f"work queue_{name}")

    def add_connector(self, name):
        self.cluster.tool(f"connect add file-source --name lines_{name} --set topic=lines_{name}",
                          "--set", f"value.converter={STRINGS}", "--set", f"file={self.cluster.root}/load/written")

    def add_query(self, name):
        # Windowed results differ between the language versions.
        windowed = name not in ("before", "again")
        self.cluster.sql(totals(name, "events", "WINDOW TUMBLING (SIZE 1 HOUR)") if windowed
                         else totals(name, "in_avro"))

    def count(self):
        cluster = self.cluster
        (cluster.files_of_load / "stop").touch()
        cluster.until("the writer stops", lambda: cluster.seen("stopped"))
        self.written = len(cluster.seen("written"))
        await_events(cluster, self.outputs, self.written, exactly=True)
        self.check_table_and_tier()

        # A new reader shows that the topics still have what was read during the upgrade.
        cluster.kill("load")
        cluster.start_load("reread")
        cluster.load(READ_ALL)
        await_events(cluster, [each for each in self.outputs if not each.startswith("queue")], self.written, True)
        say(f"{len(self.outputs)} outputs are right for {self.written} events")
        cluster.kill(*cluster.processes)

    def await_table_and_tier(self, count):
        """Waits until the table has this many events, and only the store has them."""
        cluster = self.cluster
        cluster.until(f"the table runs, and has {count} rows", lambda: self.table_state() == ["RUNNING"]
                      and self.table_rows() >= count)
        cluster.until(f"{count} records are only in the store", lambda: count <= sum(map(int, re.findall(
            r'"onlyRemote": *(\d+)', cluster.tool("topics describe events --json")))))

    def table_state(self):
        tables = self.cluster.http("schema.registry", "/iceberg/status").get("tables", [])
        return [each["status"]["state"] for each in tables]

    def table_rows(self):
        table = self.cluster.http("schema.registry", "/iceberg/v1/namespaces/kafka/tables/events")["metadata"]
        return sum(int(each["summary"]["total-records"]) for each in table.get("snapshots", [])
                   if each["snapshot-id"] == table["current-snapshot-id"])

    def check_table_and_tier(self):
        self.await_table_and_tier(self.written)
        self.cluster.until("the table has no lag", lambda: [0] == [
            each["lag"] for each in self.cluster.http("schema.registry", "/iceberg/status")["tables"]])
        self.assertEqual(self.table_rows(), self.written)

    def restore(self):
        copy = self.copy
        copy.begin(HOME)
        report = copy.tool("restore", self.cluster.root / "saved")
        say(report)
        self.check_restored()

    def check_restored(self):
        copy = self.copy
        count = len(copy.tool("consume events --isolation-level read_committed").splitlines())
        self.assertGreaterEqual(count, self.saved_count)
        self.assertEqual(count % 10, 0, "a transaction was restored in part")
        self.check_schemas(copy, self.saved_schemas, self.saved_phases)

        # The groups, queues and connectors continue, with the events that came after the backup.
        later = (self.cluster.root / "load/written").read_text().splitlines(keepends=True)[count:]
        copy.tool("produce events", input="".join(later))
        copy.load(READ_ALL, *COPY, *(f"work {queue}" for queue in self.saved_work))
        await_events(copy, ["events", "copies_classic", "copies_consumer",
                            *(f"{kind}_{name}" for kind in ("lines", "dlq.queue") for name in self.saved_phases)],
                     self.written, exactly=True)
        for queue, before in self.saved_work.items():
            copy.until(f"{queue} has all events", lambda queue=queue, before=before:
                       {row["ID"] for row in before + copy.seen(queue)} == set(range(self.written)))
            for partition in range(3):
                first = copy.tool(f"consume events --isolation-level read_committed --partition {partition} -n 1")
                self.assertNotIn(json.loads(first), copy.seen(queue), f"{queue} has started {partition} over")

        # The queries continue too, and new ones work on the restored streams.
        copy.sql(totals("restored", "events"))
        await_events(copy, ["PAIRS", *(f"TOTALS_{name.upper()}" for name in (*self.saved_phases, "restored"))],
                     self.written, exactly=True)
