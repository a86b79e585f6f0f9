#!/usr/bin/env python3
"""How quick SQL is, what a query costs, and whether sums over many records survive SIGKILL of each process.

First, on a fresh broker: the time to the first row of a first and of a next query with state, a pull query's round trip, and
Flink's memory with one and with eleven persistent queries. Then a persistent query sums the records of six partitions by key
and another copies every hundredth. Flink, the SQL server and the broker are each killed while they do.

Required: every sum and count right; each change of a sum and each copy in its topic exactly once. The times of the
first rows and of a pull query are reported.

  usage: sql_queries.py [records, 10000000]
"""

import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

from rig import HOME, Broker, folder, gone, percentile, say

KEYS = 10_000
WAIT_S = 600
EARLIEST = {"auto.offset.reset": "earliest"}
SPEND = "SELECT user_id, SUM(amount) AS total FROM orders WINDOW TUMBLING (SIZE 10 MINUTES) GROUP BY user_id"


class Sql:
    """A broker's SQL server, over one connection that is reopened when it breaks."""

    def __init__(self, broker):
        self.broker, self.connection = broker, None
        broker.overrides["sql_listener"] = f"127.0.0.1:{broker.port + 1}"

    def post(self, path, body):
        deadline = time.monotonic() + 60
        while True:
            try:
                self.connection = self.connection or http.client.HTTPConnection("127.0.0.1", self.broker.port + 1)
                self.connection.request("POST", path, json.dumps(body).encode())
                response = self.connection.getresponse()
                text = response.read()
                if response.status != 200:
                    raise RuntimeError(text.decode())
                return text
            except (OSError, http.client.HTTPException):
                self.connection = None
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.01)

    def run(self, statements):
        return json.loads(self.post("/ksql", {"ksql": statements, "streamsProperties": EARLIEST}))

    def rows(self, query):
        lines = self.post("/query-stream", {"sql": query, "properties": EARLIEST}).splitlines()[1:]
        rows = [json.loads(line) for line in lines if line.strip()]
        if rows and isinstance(rows[-1], dict):
            raise RuntimeError(rows[-1])
        return rows

    def tool(self, *words, **more):
        return subprocess.Popen([HOME / "barnabas", *words, "-b", f"127.0.0.1:{self.broker.port}"], **more)

    def produce(self, topic, count):
        with self.tool("produce", topic, stdin=subprocess.PIPE, text=True) as tool:
            tool.stdin.writelines(f'{{"id":{at},"user_id":"u{at % KEYS}","amount":{at % 97}}}\n' for at in range(count))
        if tool.returncode:
            raise RuntimeError("the records were not written")

    def pid(self, pattern):
        return int(re.findall(pattern, self.broker.log())[-1])

    def flink(self):
        return self.pid(r"started the Flink process as process (\d+)")

    def server(self):
        return self.pid(r"started the SQL server as process (\d+)")


def resident_mib(pid):
    return int(re.search(r"VmRSS:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1]) / 1024


def timed(action):
    began = time.monotonic()
    action()
    return time.monotonic() - began


def until(condition):
    deadline = time.monotonic() + WAIT_S
    while not condition():
        if time.monotonic() > deadline:
            raise RuntimeError(f"still waits after {WAIT_S} s")
        time.sleep(0.25)


def declare(sql, name, partitions):
    sql.run(f"CREATE STREAM {name} (id BIGINT, user_id VARCHAR, amount BIGINT)"
            f" WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', PARTITIONS={partitions});")


def first_rows(sql):
    """From a broker without SQL, by the command line, as a new user would."""
    sql.produce("orders", 1000)
    stream = "CREATE STREAM orders (user_id VARCHAR, amount DOUBLE) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');"
    prompt_s = timed(lambda: sql.tool("sql", "-e", "SHOW STREAMS;", stdout=subprocess.DEVNULL).wait())
    first_s = timed(lambda: sql.run(stream) and sql.rows(f"{SPEND} EMIT CHANGES LIMIT 1;")[0])
    next_s = timed(lambda: sql.rows("SELECT user_id, COUNT(*) FROM orders GROUP BY user_id EMIT CHANGES LIMIT 1;")[0])
    topic_s = timed(lambda: sql.rows("SELECT * FROM orders WHERE ROWOFFSET >= 500 LIMIT 10;")[9])
    say(f"the server's first answer {prompt_s:.2f} s; then first row {first_s:.2f} s, of the next query {next_s:.2f} s;"
        f" ten records by offset {topic_s * 1000:.0f} ms")


def costs(sql):
    sizes = []
    for numbers in (range(1), range(1, 11)):
        for number in numbers:
            sql.run(f"CREATE TABLE t{number} AS {SPEND};")
        until(lambda: all(sql.rows(f"SELECT * FROM t{number} WHERE user_id = 'u999';") for number in numbers))
        time.sleep(5)
        sizes.append(resident_mib(sql.flink()))
    say(f"Flink has {sizes[0]:.0f} MiB with one query, and {(sizes[1] - sizes[0]) / 10:.0f} MiB more for each of ten others;"
        f" the SQL server {resident_mib(sql.server()):.0f} MiB")
    sql.run("TERMINATE ALL;")
    times = sorted(timed(lambda: sql.rows(f"SELECT * FROM t0 WHERE user_id = 'u{at % 1000}';")[0]) * 1000 for at in range(10_000))
    say(f"a pull query's round trip from Python: median {percentile(times, 0.5):.2f} ms, p99 {percentile(times, 0.99):.2f} ms")


def killed(sql, count):
    declare(sql, "many", 6)
    sql.produce("many", count)
    began = time.monotonic()
    sql.run("CREATE TABLE sums AS SELECT user_id, SUM(amount) AS total, COUNT(*) AS n FROM many GROUP BY user_id;"
            "CREATE STREAM copies AS SELECT id FROM many WHERE id % 100 = 0;")
    counted = lambda: sql.rows("SELECT SUM(n) FROM sums;")[0][0] or 0
    kills = {"Flink": lambda: os.kill(sql.flink(), signal.SIGKILL),
             "the SQL server": lambda: os.kill(sql.server(), signal.SIGKILL),
             "the broker": lambda: (sql.broker.kill(), sql.broker.start())}
    in_time = True
    for step, (name, kill) in enumerate(kills.items(), 1):
        until(lambda: counted() >= count * step / 6)
        so_far = counted()
        kill()
        in_time &= so_far < count
        say(f"killed {name} at {so_far:,} records, after {time.monotonic() - began:.0f} s")
    until(lambda: counted() >= count and sql.rows("SELECT COUNT(*) FROM copies;")[0][0] >= len(range(0, count, 100)))
    say(f"{count:,} records summed after {time.monotonic() - began:.0f} s")
    wanted = {f"u{key}": [sum(at % 97 for at in range(key, count, KEYS)), len(range(key, count, KEYS))] for key in range(KEYS)}
    sums_right = {row[0]: row[1:] for row in sql.rows("SELECT * FROM sums;")} == wanted
    copies_right = sorted(row[0] for row in sql.rows("SELECT id FROM copies;")) == list(range(0, count, 100))
    sql.run("CREATE STREAM changes (n BIGINT) WITH (KAFKA_TOPIC='SUMS', VALUE_FORMAT='JSON');")
    changes = sql.rows("SELECT COUNT(*) FROM changes;")[0][0]
    say(f"sums right: {sums_right}; copies right: {copies_right}; {changes:,} changes in the topic")
    return in_time and sums_right and copies_right and changes == count


def main():
    data = folder("sql")
    broker = Broker(data)
    sql = Sql(broker)
    try:
        broker.start()
        first_rows(sql)
        costs(sql)
        holds = killed(sql, int(sys.argv[1]) if len(sys.argv) > 1 else 10_000_000)
    finally:
        broker.end()
    say("HOLDS" if holds else f"DOES NOT HOLD; see {broker.output}")
    gone(data)
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
