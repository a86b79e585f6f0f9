#!/usr/bin/python3
"""The web console under load: a search beside a producer, and lists of 10,000 topics and 1,000 groups.

It reports the speed of both, and how they delay a producer and the network loops. It fails only if a search or a list
has a wrong result. Needs python3-confluent-kafka.

  usage: console.py [search|lists]
"""

import json
import os
import re
import signal
import subprocess
import sys
import time
import urllib.request

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

from kafka import batch, produce
from rig import Broker, folder, gone, percentile, say

RECORDS = 4_000_000
WANTED = [0, 1_234_567, RECORDS - 1]
TOPICS = 10_000
GROUPS = 1_000
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(api, path, body=None):
    data = None if body is None else json.dumps(body).encode()
    with HTTP.open(api + path, data) as response:
        return response.read()


def scan(api, order):
    """Searches the whole topic for a text that few records have; returns the megabytes per second."""
    began, scanned, found, query = time.monotonic(), 0, [], {"text": "reykjavik", "order": order}
    while True:
        page = json.loads(call(api, "topics/large/records/search", query))
        scanned += page["scannedBytes"]
        query["cursor"] = page["cursor"]
        found += [int(number) for number in re.findall(r"Reykjavik (\d+)", json.dumps(page["records"]))]
        if page["remainingOffsets"] == 0:
            assert sorted(found) == WANTED, f"a search from {order} has found the records {found}"
            return scanned / 1e6 / (time.monotonic() - began)


def produce_times(broker, seconds):
    """The seconds that each request takes, with one record each 2 ms and acks=all."""
    connection, taken = broker.connect(), []
    frame = produce([("small", [(0, batch(b"x" * 100, int(time.time() * 1000)))])])
    end = time.monotonic() + seconds
    while (began := time.monotonic()) < end:
        assert connection.produce(frame)[0][0] == 0
        taken.append(time.monotonic() - began)
        time.sleep(0.002)
    connection.close()
    return taken


def search(broker, api, _):
    call(api, "topics", {"name": "large", "partitions": 4})
    call(api, "topics", {"name": "small", "partitions": 1})
    producer = Producer({"bootstrap.servers": f"127.0.0.1:{broker.port}", "batch.size": 16384})
    for number in range(RECORDS):
        value = b'{"id":%d,"origin":"LAX","destination":"BNA","delay":%d,"distance":1797,"note":"on time"}' % (number, number % 90)
        if number in WANTED:
            value = value.replace(b"on time", b"Reykjavik %d" % number)
        producer.produce("large", value, b"key%d" % (number % 9999))
        if number % 50_000 == 0:
            producer.flush()
    producer.flush()
    scan(api, "NEWEST")
    scan(api, "OLDEST")
    rates = {order: scan(api, order) for order in ("NEWEST", "OLDEST")}
    say(f"a search reads {rates['NEWEST']:.0f} MB/s from the newest record, and {rates['OLDEST']:.0f} MB/s from the oldest")
    times = {signal.SIGSTOP: [], signal.SIGCONT: []}
    with subprocess.Popen([sys.executable, __file__, "--keep-searching", api]) as searching:
        produce_times(broker, 15)
        # Both cases take turns, since a disk's latency drifts.
        for turn in 10 * list(times):
            searching.send_signal(turn)
            produce_times(broker, 0.5)
            times[turn] += produce_times(broker, 1.5)
        has_searched = searching.poll() is None
        searching.kill()
    alone, beside = (1000 * percentile(sorted(each), 0.99) for each in times.values())
    say(f"a producer's p99 is {alone:.2f} ms alone, and {beside:.2f} ms beside a search: ×{beside / alone:.1f}")
    return has_searched


def turns_above(metrics, seconds):
    """The iterations of network loops that have certainly taken longer, by the histogram's buckets."""
    buckets = re.findall(r'^barnabas_loop_turn_seconds_bucket\{(?=.*loop="(loop-\d+)").*le="([^"]+)".* (\S+)$', call(metrics, "").decode(), re.M)
    count = 0
    for loop in {name for name, _, _ in buckets}:
        own = sorted((float(bound), float(total)) for name, bound, total in buckets if name == loop)
        count += own[-1][1] - next(total for bound, total in own if bound >= seconds)
    return int(count)


def lists(broker, api, metrics):
    admin = AdminClient({"bootstrap.servers": f"127.0.0.1:{broker.port}"})
    for first in range(0, TOPICS, 500):
        for created in admin.create_topics([NewTopic(f"topic-{n}", 1) for n in range(first, first + 500)]).values():
            created.result()
    del admin
    for n in range(GROUPS):
        call(api, f"topics/topic-{n}/records", {"records": [{"value": {"text": "x"}}]})
        call(api, f"groups/group-{n}/reset", {"topics": [{"topic": f"topic-{n}", "to": "EARLIEST"}], "confirm": f"group-{n}"})
    views = ["overview", "topics", "groups", "topics/topic-1", "groups/group-1", "transactions", "moves"]
    for view in 5 * views:
        call(api, view)
    # A scrape occupies the loops too, which two scrapes in a row show.
    first, second = turns_above(metrics, 0.004), turns_above(metrics, 0.004)
    taken = {view: [] for view in views}
    for view in 20 * views:
        began = time.monotonic()
        call(api, view)
        taken[view].append(1000 * (time.monotonic() - began))
        time.sleep(0.1)
    slow = turns_above(metrics, 0.004) - second
    for view, times in taken.items():
        say(f"{view}: median {sorted(times)[len(times) // 2]:.0f} ms, at most {max(times):.0f} ms")
    say(f"{slow} loop iterations took more than 4.2 ms during {20 * len(views)} requests and a scrape; {second - first} during a scrape alone")
    topics = [each for each in json.loads(call(api, "topics"))["topics"] if each["name"].startswith("topic-")]
    return (len(topics), len(json.loads(call(api, "groups"))["groups"])) == (TOPICS, GROUPS)


def run(trial):
    data = folder("console")
    broker = Broker(data / "data", metrics_listener="127.0.0.1:0")
    try:
        broker.start()
        while "  stop " not in broker.log():
            time.sleep(0.05)
        api, metrics = (re.search(name + r" +at (\S+)", broker.log())[1] for name in ("console", "metrics"))
        return trial(broker, api + "api/v1/", metrics)
    finally:
        broker.end()
        gone(data)


if __name__ == "__main__":
    while sys.argv[1:2] == ["--keep-searching"]:
        scan(sys.argv[2], "NEWEST")
    # The sizes that the launcher chooses for this machine.
    os.environ.setdefault("KAFKA_HEAP_OPTS", "")
    chosen = [trial for trial in (search, lists) if sys.argv[1:] in ([], [trial.__name__])]
    if not chosen:
        sys.exit("usage: ./check trials console [search|lists]")
    held = all([run(trial) for trial in chosen])
    say("HOLDS" if held else "DOES NOT HOLD")
    sys.exit(0 if held else 1)
