"""After 50 kills and pauses of three brokers and their writers, PyIceberg reads what a consumer reads."""

import contextlib
import io
import itertools
import os
import random
import signal
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import fastavro
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from lost_quorum import eventually
from rig import say
from tables import COMPACTED, WAIT_S, TableCluster, record

# A hash of the name picks the writer. These give each broker a table.
TOPICS = {"append-1": {}, "append-2": {}, "append-3": {},
          "upsert-1": COMPACTED, "upsert-2": COMPACTED, "upsert-3": {"iceberg.mode": "upsert"}}
PARTITIONS = 2
# Each has a further column, and the fourth widens one.
SCHEMAS = [record("Event", n="int" if version < 3 else "long", **{f"c{i}": ["null", "string"] for i in range(version)})
           for version in range(6)]
# The seconds of a pause, or 0 for a kill. A writer's session lasts 10 s.
FAULTS = ([("writer", 0)] * 12 + [("writer", 2)] * 15 + [("writer", 14)] * 6
          + [("broker", 0)] * 6 + [("broker", 2)] * 9 + [("broker", 12)] * 2)
GAP_S = 2
COMMITS_MIN = 15
BAD = b"no schema"


def send_signal(pid, number):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)


class Kills(unittest.TestCase):
    def test_each_committed_record_is_in_a_table_once(self):
        seed = int(os.environ.get("SEED", random.randrange(10**9)))
        say(f"SEED={seed}")
        self.version, self.ending, self.aborted = 0, threading.Event(), 0
        with TableCluster("kills", 3) as self.cluster, ThreadPoolExecutor(8) as self.threads:
            self.cluster.begin({"min.insync.replicas": 2})
            self.cluster.await_health([1, 2, 3])
            for topic, configs in TOPICS.items():
                self.cluster.create(topic, configs | {"iceberg.commit.interval.ms": "1000", "iceberg.snapshots": "20"},
                                    PARTITIONS)
            self.serializers = {topic: [self.cluster.avro(topic, each) for each in SCHEMAS] for topic in TOPICS}

            load = self.threads.submit(self.produce, random.Random(seed))
            try:
                self.await_writers({1, 2, 3})
                self.fail_over()
                # On a busy machine, one node's faults may leave its writer too little time.
                for attempt in range(3):
                    self.inject_faults(random.Random(seed + attempt))
                    self.cluster.await_health([1, 2, 3])
                    if min(map(self.commits, TOPICS)) > COMMITS_MIN:
                        break
            finally:
                self.ending.set()
            load.result()

            self.await_writers({1, 2, 3})
            self.assertGreater(self.aborted, 10)
            for topic in TOPICS:
                self.compare(topic)

    def await_writers(self, nodes):
        eventually(f"the nodes {nodes} write all tables", lambda: {(node, "RUNNING") for node in nodes} == {
            (each["status"]["node"], each["status"]["state"]) for each in self.cluster.status().get("tables", [])})

    def commits(self, topic):
        return self.cluster.catalog().load_table(("kafka", topic)).metadata.last_sequence_number

    def fail_over(self):
        began = time.monotonic()
        self.cluster.kill(3)
        self.await_writers({1, 2})
        say(f"a killed broker's tables had other writers after {time.monotonic() - began:.0f} s")
        self.restart(3)

    def restart(self, node):
        (self.cluster.root / f"{node}.log").rename(self.cluster.root / f"{node}-until-{time.time():.0f}.log")
        self.cluster.launch(node)

    def inject_faults(self, chance):
        pauses = {}
        for index, (kind, pause_s) in enumerate(chance.sample(FAULTS, len(FAULTS))):
            self.version = max(self.version, index * len(SCHEMAS) // len(FAULTS))
            deadline = time.monotonic() + WAIT_S
            while not (running := [(node, pid) for node in self.cluster.nodes for pid in self.pids(kind, node)
                                   if pid not in pauses or pauses[pid].done()]):
                self.assertLess(time.monotonic(), deadline, f"no {kind} runs")
                time.sleep(0.3)
            node, pid = chance.choice(running)
            if pause_s:
                pauses[pid] = self.threads.submit(self.pause, pid, pause_s)
            elif kind == "writer":
                send_signal(pid, signal.SIGKILL)
            else:
                self.cluster.kill(node)
                self.restart(node)
            time.sleep(chance.uniform(0.5, 1.5) * GAP_S)
        for each in pauses.values():
            each.result()

    def pids(self, kind, node):
        broker = self.cluster.processes[node]
        self.assertIsNone(broker.poll(), f"broker {node} has stopped")
        if kind == "broker":
            return [broker.pid]
        # A fault of a writer that is still starting would prove little.
        if "writing the table" not in self.cluster.log(node).rpartition("started the table writer")[2]:
            return []
        return map(int, subprocess.run(["pgrep", "-P", str(broker.pid), "java"], capture_output=True).stdout.split())

    @staticmethod
    def pause(pid, seconds):
        send_signal(pid, signal.SIGSTOP)
        time.sleep(seconds)
        send_signal(pid, signal.SIGCONT)

    def produce(self, chance):
        """Ends with a commit, so that no transaction stays open."""
        numbers, producer, failures = itertools.count(), None, 0
        while True:
            last = self.ending.wait(0.2)
            try:
                if producer is None:
                    producer = Producer(self.cluster.kafka | {"transactional.id": "load",
                                                              "reconnect.backoff.max.ms": 500})
                    producer.init_transactions(10)
                producer.begin_transaction()
                for topic in list(TOPICS) * 20:
                    producer.produce(topic, **self.next_record(topic, next(numbers), chance))
                producer.flush(10)
                if not last and chance.random() < 0.25:
                    producer.abort_transaction(10)
                    self.aborted += 1
                else:
                    producer.commit_transaction(10)
                if last:
                    return
            except KafkaException:
                producer, failures = None, failures + last
                if failures > 5:
                    raise

    def next_record(self, topic, n, chance):
        key, kind = str(chance.randrange(1500)), chance.random()
        if kind < 0.02:
            # With a key of its own, which compaction keeps for the consumer.
            return {"key": f"bad-{n}", "value": BAD}
        if kind < 0.15:
            return {"key": key, "value": None}
        serialize = self.serializers[topic][chance.randint(0, self.version)]
        return {"key": key, "value": serialize({"n": n} | {f"c{i}": f"{n}/{i}" for i in range(self.version)})}

    def consume(self, topic):
        settings = {"group.id": "check", "isolation.level": "read_committed", "enable.partition.eof": True,
                    "enable.auto.commit": False, "fetch.wait.max.ms": 10}
        with contextlib.closing(Consumer(self.cluster.kafka | settings)) as consumer:
            consumer.assign([TopicPartition(topic, index, OFFSET_BEGINNING) for index in range(PARTITIONS)])
            ended = set()
            while len(ended) < PARTITIONS:
                message = consumer.poll(WAIT_S)
                if message.error():
                    self.assertEqual(message.error().code(), KafkaError._PARTITION_EOF)
                    ended.add(message.partition())
                else:
                    yield message

    def compare(self, topic):
        table = self.cluster.table(topic)
        schemas = {serialize({"n": 0})[:5]: fastavro.parse_schema(schema)
                   for serialize, schema in zip(self.serializers[topic], SCHEMAS, strict=True)}
        columns = [field["name"] for field in SCHEMAS[-1]["fields"]]
        upserts, rows, errors = topic.startswith("upsert"), {}, []
        for message in self.consume(topic):
            place, data = (message.partition(), message.offset(), message.key()), message.value()
            if data == BAD:
                errors.append(place)
            elif upserts and data is None:
                rows.pop(message.key(), None)
            else:
                value = fastavro.schemaless_reader(io.BytesIO(data[5:]), schemas[data[:5]]) if data else {}
                rows[message.key() if upserts else place] = (*place, *map(value.get, columns))

        def read(namespace, names):
            return [(*map(row["_kafka"].get, ("partition", "offset", "key")), *map(row.get, names))
                    for row in self.cluster.rows(topic, namespace)]
        commits = table.metadata.last_sequence_number
        say(f"{topic}: {len(rows)} rows, {len(errors)} errors, {commits} commits")
        self.assertCountEqual(read("kafka", columns), rows.values())
        self.assertCountEqual(read("kafka_errors", []), errors)
        self.assertGreater(commits, COMMITS_MIN, "too few commits have met the faults")
