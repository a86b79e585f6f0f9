#!/usr/bin/env python3
"""Pull queries on a table with many keys, with the SQL server's default heap.

The keys are written in scattered order to six partitions. The server is killed while it loads them, and again after some
were changed and deleted. Lookups are round trips over PostgreSQL's protocol. Needs 150 bytes of disk for each key.

Required: every row that is asked for is right, and so are the count and the sum of all; the first query after the second
kill within RESUME_S, so without a new load; the server within RESIDENT_MIB. The latency of lookups is reported.

  usage: sql_large_table.py [keys, 50000000]
"""

import os
import random
import signal
import subprocess
import sys
import threading
import time

from postgres import Postgres
from rig import Broker, folder, gone, percentile, say
from sql_queries import Sql, resident_mib, timed, until

RESUME_S, RESIDENT_MIB = 10, 768
CHANGED = 1_000
LOOKUPS = 50_000
# A prime, so that its multiples visit every key once.
STRIDE = 982_451_653
TABLE = ("CREATE TABLE {0} (id VARCHAR PRIMARY KEY, n BIGINT, town VARCHAR)"
         " WITH (KAFKA_TOPIC='{0}', VALUE_FORMAT='JSON', PARTITIONS=6)")


def write(sql, topic, numbers):
    with sql.tool("produce", topic, "-K", "|", stdin=subprocess.PIPE, text=True) as tool:
        tool.stdin.writelines(f'u{at}|{{"n":{at},"town":"town {at % 9973}"}}\n' for at in numbers)
    if tool.returncode:
        raise RuntimeError("the records were not written")


def connect(sql):
    session = Postgres(sql.broker.port + 2)
    session.rows("SET 'query.timeout.ms' = '3600000'")
    return session


def kill(sql):
    pid = sql.server()
    os.kill(pid, signal.SIGKILL)
    until(lambda: sql.server() != pid)
    return connect(sql)


def lookup(session, at, table="users"):
    return session.rows(f"SELECT n FROM {table} WHERE id = 'u{at}'")


def stored_mib(sql):
    sizes = subprocess.run(["du", "-sm", sql.broker.overrides["sql_dir"] / "tables"], capture_output=True, text=True)
    return int(sizes.stdout.split()[0])


def load(sql, session, count):
    """A query begins the load, which goes on after the query's timeout."""
    began = time.monotonic()
    session.rows("SET 'query.timeout.ms' = '1000'")
    try:
        lookup(session, 0)
    except RuntimeError as timeout:
        say(f"the first query: {timeout}")
    until(lambda: stored_mib(sql) >= count * 5 >> 20)
    session = kill(sql)
    say(f"killed the server at {stored_mib(sql)} MiB, after {time.monotonic() - began:.0f} s")
    first = threading.Thread(target=lookup, args=(session, 0))
    first.start()
    most_mib = 0
    while first.is_alive():
        most_mib = max(most_mib, resident_mib(sql.server()))
        first.join(0.25)
    say(f"{count:,} keys loaded after {time.monotonic() - began:.0f} s: {stored_mib(sql)} MiB on disk,"
        f" the server at most {most_mib:.0f} MiB resident")
    return session, most_mib <= RESIDENT_MIB


def latency(name, session, keys, table="users"):
    times = []
    for at in keys:
        began = time.perf_counter()
        rows = lookup(session, at, table)
        times.append((time.perf_counter() - began) * 1000)
        if rows != [[str(at)]]:
            raise RuntimeError(f"u{at} has {rows}")
    times.sort()
    say(f"{name}: median {percentile(times, 0.5):.2f} ms, p99 {percentile(times, 0.99):.2f} ms")


def lookups(session, count):
    cached = random.choices(random.sample(range(count), 5_000), k=LOOKUPS)
    for _ in range(3):
        latency("warm-up", session, cached)
    latency("5,000 cached keys", session, cached)
    latency("any key", session, random.choices(range(count), k=LOOKUPS))
    latency("a table of 1,000 keys", session, random.choices(range(1_000), k=LOOKUPS), "small")


def resumed(sql, session, count):
    sql.run("INSERT INTO users (id, n) VALUES " + ", ".join(f"('u{at}', 0)" for at in range(CHANGED)) + ";")
    with sql.tool("produce", "users", "-K", "|", "--null", "NULL", stdin=subprocess.PIPE, text=True) as tool:
        tool.stdin.writelines(f"u{at}|NULL\n" for at in range(CHANGED, 2 * CHANGED))
    session = kill(sql)
    first_s = timed(lambda: lookup(session, 1))
    right = lookup(session, 1) == [["0"]] and lookup(session, CHANGED) == []
    began = time.monotonic()
    totals = session.rows("SELECT COUNT(*), SUM(n) FROM users")
    right &= totals == [[str(count - CHANGED), str(sum(range(2 * CHANGED, count)))]]
    say(f"after a kill, the first query {first_s:.2f} s; a scan of all {time.monotonic() - began:.0f} s;"
        f" rows right: {right}; the server {resident_mib(sql.server()):.0f} MiB resident")
    return right and first_s <= RESUME_S


def trial(sql, count):
    session = connect(sql)
    sql.run(f"{TABLE.format('small')}; {TABLE.format('users')};")
    write(sql, "small", range(1_000))
    say(f"the first query of a table of 1,000 keys: {timed(lambda: lookup(session, 0, 'small')) * 1000:.0f} ms")
    write(sql, "users", (at * STRIDE % count for at in range(count)))
    session, small = load(sql, session, count)
    lookups(session, count)
    return resumed(sql, session, count) and small


def main():
    data = folder("sql")
    broker = Broker(data / "log", sql_node=1, sql_dir=data / "sql")
    broker.overrides["sql_postgres_listener"] = f"127.0.0.1:{broker.port + 2}"
    sql = Sql(broker)
    try:
        broker.start()
        holds = trial(sql, int(sys.argv[1]) if len(sys.argv) > 1 else 50_000_000)
    finally:
        broker.end()
        gone(data / "log")
        gone(data / "sql")
    say("HOLDS" if holds else f"DOES NOT HOLD; see {broker.output}")
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
