#!/usr/bin/env python3
"""The 80,000 transactional ids that a heap of 128 MiB holds, and the behaviour when more keep coming.

Each id has 36 characters, like a UUID, and commits one transaction with one partition. The ids are listed, and again
after a clean stop and after SIGKILL. Then new ids are initialized, without transactions, until the broker rejects a
thousand in a row or the second argument is reached; they are listed, and the broker is killed and started once more.

Required: the first ids are all accepted and keep their producer ids; after a start they are listed within START_S;
the process survives and stays below BUDGET_MIB; a producer that was active throughout can still commit.

  usage: many_transactional_ids.py [ids, 80000] [ids at most, 1000000]
"""

import collections
import os
import struct
import sys
import time

from kafka import VERSIONS, request, string
from rig import COUNTED, Broker, Sampler, folder, gone, say

BUDGET_MIB = 450
START_S = 10
WAIT_S = 60
AT_ONCE = 1000
CONNECTIONS = 20
FIND_COORDINATOR, INIT_PRODUCER_ID, ADD_PARTITIONS, END_TXN, LIST_TRANSACTIONS = 10, 22, 24, 26, 66
VERSIONS.update({FIND_COORDINATOR: 1, INIT_PRODUCER_ID: 1, ADD_PARTITIONS: 1, END_TXN: 1, LIST_TRANSACTIONS: 0})
# Retriable: the coordinator is loading, unavailable, on another broker, or busy with the last transaction.
PASSING = {14, 15, 16, 51}


def names(first, end):
    return [f"id-{number:033}" for number in range(first, end)]


def ask(crowd, frames, read, wait_s=WAIT_S):
    """{id: (error, ...)} for {id: request}; retries after retriable errors."""
    answers, deadline = {}, time.monotonic() + wait_s
    while True:
        shares = [list(frames)[at::len(crowd)] for at in range(len(crowd))]
        for connection, share in zip(crowd, shares):
            connection.send(b"".join(frames[name] for name in share))
        for connection, share in zip(crowd, shares):
            answers.update((name, read(connection.receive())) for name in share)
        frames = {name: frame for name, frame in frames.items() if answers[name][0] in PASSING}
        if not frames or time.monotonic() > deadline:
            return answers
        time.sleep(0.05)


def initialize(crowd, ids, wait_s=WAIT_S):
    """{id: (error, producer id, epoch)}."""
    frames = {name: request(INIT_PRODUCER_ID, string(name) + struct.pack(">i", 60_000)) for name in ids}
    return ask(crowd, frames, lambda fields: fields.take("ihqh")[1:], wait_s)


def require(answers, what):
    errors = collections.Counter(answer[0] for answer in answers.values() if answer[0])
    if errors:
        raise RuntimeError(f"{what}: errors {dict(errors)}")
    return answers


def commit(crowd, producers):
    partition = struct.pack(">i", 1) + string("topic") + struct.pack(">ii", 1, 0)
    for key, tail in (ADD_PARTITIONS, partition), (END_TXN, b"\1"):
        frames = {name: request(key, string(name) + struct.pack(">qh", *who[1:]) + tail) for name, who in producers.items()}
        require(ask(crowd, frames, lambda fields: struct.unpack(">h", fields.data[-2:])), f"API {key}")


def length(fields):
    """Of a compact array or string."""
    value, shift = 0, 0
    while (byte := fields.take("B")) > 0x7F:
        value, shift = value | (byte & 0x7F) << shift, shift + 7
    return (value | byte << shift) - 1


def listed(broker):
    """({id: producer id}, when the response arrived)."""
    connection = broker.connect()
    frames = {"all": request(LIST_TRANSACTIONS, b"\0\1\1\0")}
    _, fields = require(ask([connection], frames, lambda fields: (fields.take("bihb")[2], fields)), "listing")["all"]
    answered, found = time.monotonic(), {}
    connection.close()
    for _ in range(length(fields)):
        name, producer_id = fields.take(f"{length(fields)}sq")
        found[name.decode()] = producer_id
        fields.skip(length(fields) + 1)
    return found, answered


def memory(broker):
    return f"heap used after a collection {broker.memory_mib(collected=True)[0]:.0f} MiB, {broker.sizes()}"


def connect(broker):
    return [broker.connect() for _ in range(CONNECTIONS)]


def listing(broker):
    began = time.monotonic()
    found, answered = listed(broker)
    say(f"{len(found)} ids listed in {answered - began:.2f} s")
    return found


def restart(broker, known, how):
    began = time.monotonic()
    took = broker.start()
    found, answered = listed(broker)
    say(f"start {how}: first Metadata answer after {took:.2f} s, {len(found)} ids listed after {answered - began:.2f} s "
        f"(CPU {broker.cpu_s():.2f} s); {memory(broker)}")
    return {f"the same ids {how}": found == known, f"a quick start {how}": answered - began < START_S}


def fill(broker, count):
    """{id: producer id}."""
    crowd, known, began, cpu = connect(broker), {}, time.monotonic(), broker.cpu_s()
    for first in range(0, count, AT_ONCE):
        producers = require(initialize(crowd, names(first, min(count, first + AT_ONCE))), f"ids from {first} on")
        commit(crowd, producers)
        known.update((name, who[1]) for name, who in producers.items())
    say(f"{count} ids with a transaction each: {time.monotonic() - began:.1f} s, CPU {broker.cpu_s() - cpu:.1f} s; "
        f"{memory(broker)}")
    return known


def flood(broker, count, count_max, steady):
    crowd, errors = connect(broker), collections.Counter()
    for first in range(count, count_max, AT_ONCE):
        answered = [answer[0] for answer in initialize(crowd, names(first, first + AT_ONCE), wait_s=1).values()]
        errors.update(answered)
        commit(crowd, steady)
        if all(answered):
            break
    say(f"further ids, by the error of their answer: {dict(errors)}; {memory(broker)}")


def trial(broker, count, count_max):
    """{requirement: whether it is met}."""
    broker.start()
    connection = broker.connect()
    connection.create_topic("topic", 1)
    finding = {"any": request(FIND_COORDINATOR, string("any") + b"\1")}
    require(ask([connection], finding, lambda fields: fields.take("ih")[1:]), "FindCoordinator")
    say(f"empty: {memory(broker)}")
    sampler = Sampler(broker)
    known = fill(broker, count)
    met = {"all ids listed": listing(broker) == known}
    most = sampler.end()
    say(f"clean stop: {broker.stop():.2f} s")
    met |= restart(broker, known, "after a clean stop")
    busy = require(initialize(connect(broker), names(0, min(count, AT_ONCE))), "known ids")
    commit(connect(broker), busy)
    broker.kill()
    met |= restart(broker, known, "after SIGKILL")
    sampler, steady = Sampler(broker), dict([busy.popitem()])
    flood(broker, count, count_max, steady)
    known = listing(broker)
    most = max(most, sampler.end())
    broker.kill()
    met |= restart(broker, known, "after the flood and SIGKILL")
    commit(connect(broker), steady)
    say(f"most RSS {most:.0f} of {BUDGET_MIB} MiB")
    return met | {"bounded memory": most < BUDGET_MIB}


def main():
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 80_000
    count_max = int(sys.argv[2]) if len(sys.argv) > 2 else 1_000_000
    data = folder("ids")
    broker = Broker(data, options=COUNTED)
    try:
        missed = [demand for demand, met in trial(broker, count, count_max).items() if not met]
    except (OSError, RuntimeError) as failure:
        missed = [repr(failure)]
    finally:
        broker.end()
        gone(data)
    for line in [line for line in broker.log().splitlines() if " INFO " not in line][-5:]:
        say(f"  {line}")
    if "KEEP" not in os.environ:
        broker.output.unlink(missing_ok=True)
    say(f"DOES NOT HOLD: {', '.join(missed)}" if missed else "HOLDS")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
