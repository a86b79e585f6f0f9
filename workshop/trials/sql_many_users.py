#!/usr/bin/env python3
"""One user's latency beside another user's heavy queries, and users' quotas in SQL.

Bob looks a key up every 5 ms, over PostgreSQL's protocol. Alice runs one kind of heavy query on 16 connections at a time.
Rounds with and without her alternate. Then Alice gets a consumer_byte_rate, and then a request_percentage.

Required: Bob's median at most doubles; Alice reads within a quarter of her byte rate; the whole server uses less
than twice her percentage. Bob's p99 is reported.

  usage: sql_many_users.py [JVM OPTION OF THE SERVER]...
"""

import multiprocessing
import pathlib
import subprocess
import sys
import threading
import time

from postgres import Postgres
from rig import HOME, TICKS, Broker, folder, gone, percentile, say
from sql_large_table import TABLE, lookup, write
from sql_queries import Sql, timed

KEYS, CONNECTIONS, ROUNDS, ROUND_S, PAUSE_S = 500_000, 16, 3, 3, 0.005
BYTES_PER_S, PERCENT = 2_000_000, 10
PASSWORD = "trial-secret"
HEAVY = {
    "scans of a table": "SELECT COUNT(*), MAX(n) FROM users WHERE town LIKE '%7%'",
    "scans of a topic": "SELECT COUNT(*), MAX(n) FROM changes",
    "all rows of a table": "SELECT * FROM users",
    "slow expressions": "SELECT LEN(REGEXP_EXTRACT('(a{1,20}c?){90}b', LPAD('a', 100000, 'a')))",
}


class SecureSql(Sql):
    def tool(self, *words, **more):
        return subprocess.Popen([HOME / "barnabas", *words, "-b", f"127.0.0.1:{self.broker.port + 3}",
                                 "--command-config", self.broker.overrides["sql_client_config"]], **more)

    def admin(self, *words):
        if self.tool(*words, stdout=subprocess.DEVNULL).wait():
            raise RuntimeError(f"{words} has failed")

    def session(self, user):
        return Postgres(self.broker.port + 2, user, PASSWORD)


def repeat(sql, query):
    def forever(session):
        while True:
            session.discard(query)

    for session in [sql.session("alice") for _ in range(CONNECTIONS)]:
        threading.Thread(target=forever, args=(session,)).start()


def beside(sql, query, action):
    """Alice's clients have a process of their own, so that Bob's does not wait for Python's lock."""
    alice = multiprocessing.get_context("fork").Process(target=repeat, args=(sql, query))
    alice.start()
    try:
        time.sleep(1)
        result = action()
        if not alice.is_alive():
            raise RuntimeError("Alice's queries have failed")
        return result
    finally:
        alice.kill()
        alice.join()
        while cpu_share(sql, 0.5) > 0.1:
            pass


def cpu_share(sql, seconds):
    stat = pathlib.Path(f"/proc/{sql.server()}/stat")
    used_s = lambda: sum(map(int, stat.read_text().rsplit(")", 1)[1].split()[11:13])) / TICKS
    before_s = used_s()
    time.sleep(seconds)
    return (used_s() - before_s) / seconds


def lookups_ms(bob):
    times, deadline = [], time.monotonic() + ROUND_S
    while time.monotonic() < deadline:
        times.append(timed(lambda: lookup(bob, len(times))[0]) * 1000)
        time.sleep(PAUSE_S)
    return times


def fairness(sql, bob, name, query):
    alone, shared = [], []
    beside(sql, query, lambda: lookups_ms(bob))
    for _ in range(ROUNDS):
        alone += lookups_ms(bob)
        shared += beside(sql, query, lambda: lookups_ms(bob))
    figures = {share: [percentile(sorted(times), share) for times in (alone, shared)] for share in (0.5, 0.9, 0.99)}
    say(f"beside {name}: " + "; ".join(f"p{share * 100:.0f} {one:.2f} -> {other:.2f} ms, x{other / one:.1f}"
                                      for share, (one, other) in figures.items()))
    return figures[0.5][1] <= 2 * figures[0.5][0]


def with_quota(sql, key, value, action):
    sql.admin("quotas", "set", "--user", "alice", f"{key}={value}")
    time.sleep(6)
    sql.session("alice").rows("SELECT 1")
    result = action()
    sql.admin("quotas", "delete", "--user", "alice", key)
    return result


def quotas(sql):
    size = sum(len(f'u{at}{{"n":{at},"town":"town {at % 9973}"}}') for at in range(KEYS))
    scan = lambda: sql.session("alice").rows(HEAVY["scans of a topic"])
    rate = size / with_quota(sql, "consumer_byte_rate", BYTES_PER_S, lambda: timed(scan))
    say(f"with consumer_byte_rate={BYTES_PER_S}: {rate:,.0f} bytes/s")
    steady = lambda: (time.sleep(3), cpu_share(sql, 10))[1]
    share = with_quota(sql, "request_percentage", PERCENT, lambda: beside(sql, HEAVY["scans of a table"], steady))
    say(f"with request_percentage={PERCENT}: the whole server uses {share:.0%} of a core")
    return abs(rate / BYTES_PER_S - 1) < 0.25 and share * 100 < 2 * PERCENT


def trial(sql):
    bob = sql.session("bob")
    sql.admin("sql", "-e", f"{TABLE.format('users')}; CREATE STREAM changes (n BIGINT) WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON');")
    write(sql, "users", range(KEYS))
    for at in range(100_000):
        lookup(bob, at % 1_000)
    return all([*(fairness(sql, bob, name, query) for name, query in HEAVY.items()), quotas(sql)])


def main():
    data = folder("sql")
    module = "org.apache.kafka.common.security.plain.PlainLoginModule required"
    client = data / "client.properties"
    client.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
                      f'sasl.jaas.config={module} username="admin" password="{PASSWORD}";\n')
    broker = Broker(data / "log", sql_node=1, sql_dir=data / "sql", sql_client_config=client, sasl_enabled_mechanisms="PLAIN")
    users = " ".join(f'user_{name}="{PASSWORD}"' for name in ("admin", "alice", "bob"))
    sql = SecureSql(broker)
    # The plain listener only tells when the broker is up.
    broker.overrides.update(listeners=f"USERS://127.0.0.1:{broker.port + 3},PLAINTEXT://127.0.0.1:{broker.port}",
                            listener_security_protocol_map="USERS:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
                            listener_name_users_plain_sasl_jaas_config=f"{module} {users};",
                            sql_postgres_listener=f"127.0.0.1:{broker.port + 2}")
    if sys.argv[1:]:
        broker.overrides.update(sql_jvm_options=" ".join(sys.argv[1:]))
    try:
        broker.start()
        holds = trial(sql)
    finally:
        broker.end()
        gone(data / "log")
        gone(data / "sql")
    say("HOLDS" if holds else f"DOES NOT HOLD; see {broker.output}")
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
