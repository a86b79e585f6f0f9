#!/usr/bin/env python3
"""Prometheus' JMX exporter reports the same on Barnabas as on Apache Kafka, under traffic and with a broker down.

    APACHE_JARS=FOLDER ./check trials jmx_exporter AGENT_JAR [FIRST_PORT]

AGENT_JAR is io.prometheus.jmx:jmx_prometheus_javaagent from Maven Central. Both sides have the same rules.
Every series of Barnabas must exist on Apache Kafka, with the same value unless that depends on timing.
"""

import re
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka.admin import AdminClient, NewTopic

import kafka
import rig

# As in common rule sets, the patterns depend on the order of a name's keys.
RULES = r"""
includeObjectNames: ["kafka.*:*"]
rules:
- {pattern: 'kafka.(\S+)<type=(\w+), name=(\w+)(.*)><>(\w+)', name: kafka_$1_$2_$3_$5, labels: {keys: "all$4"}}
- {pattern: 'kafka.server<type=(raft|socket-server)-metrics(.*)><>([a-z-]+)',
   name: kafka_$1_$3, labels: {keys: "all$2"}}
"""
TIMED = re.compile(
    r"Rate\{|Percent|_Mean|RecordOffset|high_watermark|current_epoch|connection_count|"
    r"request=(?!Produce|FetchConsumer)"
)
# Which node a client asks, and on which of its threads, is chance.
CHANCE = re.compile(r"request=(?!Produce|Fetch)|networkProcessor=[^0]")
TOPICS = {"wide": ([[1, 2, 3], [2, 3, 1], [3, 1, 2]], 2), "strict": ([[1, 3]], 2), "one.copy": ([[3], [2]], 1)}
SETTLE_S = 12


def scrape(nodes: list[rig.Broker]) -> dict[str, float]:
    time.sleep(SETTLE_S)
    series = {}
    for number, node in enumerate(nodes, 1):
        with urllib.request.urlopen(f"http://127.0.0.1:{node.port + 2}/metrics", timeout=60) as page:
            for name, value in re.findall(r"^(kafka_.*) (\S+)$", page.read().decode(), re.M):
                series[f"node {number} {name}"] = float(value)
    return series


def traffic(nodes: list[rig.Broker]) -> None:
    admin = AdminClient({"bootstrap.servers": f"127.0.0.1:{nodes[0].port}", "log_level": 0})
    for topic, (placement, least) in TOPICS.items():
        new = NewTopic(topic, len(placement), replica_assignment=placement, config={"min.insync.replicas": str(least)})
        admin.create_topics([new])[topic].result()
    time.sleep(4)
    batch = kafka.batch_of([b"x" * 100] * 10, int(time.time() * 1000))
    for topic, (placement, _) in TOPICS.items():
        for partition, replicas in enumerate(placement):
            leader = nodes[replicas[0] - 1].connect()
            for _ in range(20):
                assert leader.produce(kafka.produce([(topic, [(partition, batch)])]))[0][0] == 0
            assert len(list(leader.read_all(topic, partition))) == 20
            leader.close()


def observe(jars: str | None, agent: str, port: int) -> tuple[dict[str, float], dict[str, float]]:
    """The series after the traffic, and after the kill of node 3."""
    folder, nodes = rig.folder("jmx"), []
    (folder / "rules.yaml").write_text(RULES)
    for number in (1, 2, 3):
        own = port + 3 * (number - 1)
        node = rig.Broker(
            folder / str(number),
            apache_jars=jars,
            node_id=number,
            controller_listener_names="CONTROLLER",
            process_roles="broker,controller" if number == 1 else "broker",
            controller_quorum_voters=f"1@127.0.0.1:{port + 1}",
            listeners=f"PLAINTEXT://127.0.0.1:{own}" + (f",CONTROLLER://127.0.0.1:{port + 1}" if number == 1 else ""),
        )
        node.port = own
        option = f"-XX:TieredStopAtLevel=1 -javaagent:{agent}=127.0.0.1:{own + 2}:{folder}/rules.yaml"
        node.environment["JDK_JAVA_OPTIONS" if jars else "KAFKA_OPTS"] = option
        nodes.append(node)
    try:
        with ThreadPoolExecutor() as pool:
            list(pool.map(rig.Broker.start, nodes))
        traffic(nodes)
        healthy = scrape(nodes)
        nodes[2].kill()
        time.sleep(SETTLE_S)
        return healthy, scrape(nodes[:2])
    finally:
        for node in nodes:
            node.end()
        rig.gone(folder)


def agree(name: str, ours: float, theirs: float) -> bool:
    # A documented difference: Apache Kafka does not count the replicas that its controller removes.
    return ours >= theirs if "IsrShrinks" in name else ours == theirs


def main() -> None:
    if not rig.APACHE_JARS or len(sys.argv) < 2:
        sys.exit(__doc__)
    port = int(sys.argv[2]) if len(sys.argv) > 2 else 22100
    with ThreadPoolExecutor() as pool:
        sides = list(pool.map(observe, (None, rig.APACHE_JARS), [sys.argv[1]] * 2, (port, port + 10)))
    holds = True
    for phase, ours, theirs in zip(("healthy", "a broker down"), *sides, strict=True):
        names = [name for name in sorted(ours) if not CHANCE.search(name)]
        exact = [name for name in names if not TIMED.search(name)]
        wrong = [
            name for name in names if name not in theirs or name in exact and not agree(name, ours[name], theirs[name])
        ]
        rig.say(f"{phase}: {len(names)} names and {len(exact)} values compared, {len(wrong)} differ")
        for name in wrong:
            rig.say(f"  {name}: {ours[name]}, on Apache Kafka {theirs.get(name)}")
        holds = holds and len(exact) > 100 and not wrong
    rig.say("HOLDS" if holds else "DOES NOT HOLD")
    sys.exit(not holds)


if __name__ == "__main__":
    main()
