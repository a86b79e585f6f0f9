#!/usr/bin/python3
"""Backs three nodes up to S3 while transactions run, erases their disks, and restores into one node.

    workshop/trials/backup_under_load.py WEED [GB]     (default: 1)

WEED is SeaweedFS's program, from conda-forge's package seaweedfs; it serves S3 on loopback. Needs python3-confluent-kafka.
"""

import base64
import json
import os
import random
import re
import signal
import subprocess
import sys
import time
import urllib.request

import kafka
from copying import ACLS, Application, check_ledger, command, records, run
from nodes import kill, spawn, start_command
from rig import Broker, folder, gone, say

WEED, GB = sys.argv[1], float(sys.argv[2]) if len(sys.argv) > 2 else 1
PLACE, PORT = "s3://backups/main", random.randrange(17_000, 19_000, 100)
SETTINGS = {**ACLS, "super_users": "User:ANONYMOUS;User:alice", "schema_registry_listener": f"127.0.0.1:{PORT + 40}"}
SCHEMA = '{"type": "record", "name": "Flight", "fields": [{"name": "delay", "type": "int"}]}'


def wait_for(what, attempt):
    deadline = time.monotonic() + 90
    while not attempt():
        assert time.monotonic() < deadline, f"{what} does not come up"
        time.sleep(0.3)


def answers(url):
    try:
        return urllib.request.urlopen(url, timeout=2).status == 200
    except OSError:
        return False


def start_s3(scratch, port, output):
    key = {"accessKey": "trial", "secretKey": "trial-secret"}
    (scratch / "s3.json").write_text(json.dumps({"identities": [{"name": "trial", "credentials": [key], "actions": ["Admin"]}]}))
    (scratch / "s3").mkdir()
    os.environ.update(AWS_ACCESS_KEY_ID=key["accessKey"], AWS_SECRET_ACCESS_KEY=key["secretKey"],
                      AWS_ENDPOINT_URL=f"http://127.0.0.1:{port}", AWS_EC2_METADATA_DISABLED="true")
    return subprocess.Popen(
        [WEED, "server", "-ip=127.0.0.1", f"-dir={scratch / 's3'}", "-master.telemetry=false", "-volume.max=64", "-s3",
         f"-s3.port={port}", f"-master.port={port + 1}", f"-volume.port={port + 2}", f"-filer.port={port + 3}",
         "-s3.port.iceberg=0", f"-s3.config={scratch / 's3.json'}"], cwd=scratch, stdout=output, stderr=output)


def fill(address):
    run(address, "topics", "create", "bulk", "--partitions", 1, "--replication-factor", 1)
    leader = int(re.search(r"^0 +(\d)", run(address, "topics", "describe", "bulk"), re.M)[1])
    connection = kafka.Connection(int(address.split(":")[1]) + leader - 1)
    frame = kafka.produce([("bulk", [(0, kafka.batch_of([os.urandom(1_000) for _ in range(500)], int(time.time() * 1000)))])])
    for _ in range(int(GB * 2_000)):
        connection.call(frame)
    assert connection.end_offset("bulk", 0) == 500 * int(GB * 2_000)


def timed(address, *words):
    began = time.monotonic()
    say(run(address, *words) + f" ({time.monotonic() - began:.1f} s)")


def registry(path, body=None):
    """Asks the schema registry as alice, which proves her password too."""
    headers = {"Authorization": "Basic " + base64.b64encode(b"alice:password of alice").decode(), "Content-Type": "application/json"}
    request = urllib.request.Request(f"http://{SETTINGS['schema_registry_listener']}/subjects/flights-value/{path}", body, headers)
    return urllib.request.urlopen(request, timeout=30).read()


def settings(address):
    return [run(address, *words.split()) for words in ("acls list", "quotas describe", "users list")] + [registry("versions/1")]


def back_up(address, secret):
    """What the cluster had: its settings, its ledger, and the time before the last backup."""
    run(address, "acls", "add", "--user", "alice", "--role", "producer", "--topic", "ledger")
    run(address, "quotas", "set", "--client", "reports", "consumer_byte_rate=1048576")
    run(address, "users", "add", "alice", given="password of alice\n")
    time.sleep(1)
    registry("versions", json.dumps({"schema": SCHEMA}).encode())
    fill(address)
    application = Application(address)
    time.sleep(5)
    interrupted = subprocess.Popen(command(address, "backup", PLACE, *secret))
    time.sleep(5)
    interrupted.kill()
    for _ in range(3):
        began_ms = time.time() * 1000
        timed(address, "backup", PLACE, *secret)
    application.end()
    return settings(address), records(address, "ledger", 3), began_ms


def restore(scratch, name, ledger, *options):
    """The restored node, and the number of its transactions."""
    node = Broker(scratch / name, **SETTINGS)
    node.start()
    try:
        address = f"127.0.0.1:{node.port}"
        timed(address, "restore", PLACE, *options)
        count = check_ledger(address)
        assert records(address, "ledger", 3) == [partition[:count] for partition in ledger], "the records differ"
        assert " ERROR " not in node.log(), node.log()[-2000:]
        return count, settings(address) if "--topics" not in options else None
    finally:
        node.end()


def main():
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    scratch, port = folder("backup"), PORT
    address, secret = f"127.0.0.1:{port + 20}", ("--password-file", scratch / "password")
    (scratch / "password").write_text("a long password\n")
    overrides = {"log_dirs": scratch / "cluster", "log_cleaner_backoff_ms": 1000, **SETTINGS}
    with open(scratch / "servers.out", "w") as output:
        s3 = start_s3(scratch, port, output)
    nodes = spawn(start_command("--nodes", 3, overrides={"port": port + 20, **overrides}), scratch / "nodes.out")
    try:
        wait_for("S3", lambda: answers(f"http://127.0.0.1:{port}/status"))
        subprocess.run([WEED, "shell", f"-master=127.0.0.1:{port + 1}"], input=b"s3.bucket.create -name backups\n",
                       capture_output=True, check=True)
        wait_for("the cluster", lambda: subprocess.run(command(address, "cluster"), capture_output=True).returncode == 0)
        say(run(address, "backup", "s3://missing/main", code=1))
        before, ledger, last_ms = back_up(address, secret)
        kill(nodes)
        gone(scratch / "cluster")
        timed(None, "backup", "prune", PLACE, *secret, "--keep", 1, "--execute")
        timed(None, "backup", "verify", PLACE, *secret)
        count, after = restore(scratch, "whole", ledger, *secret)
        assert after == before, f"{after} differs from {before}"
        assert count >= sum(record[1][1] < last_ms for record in ledger[0]) - 1, "a transaction from before the backup is lost"
        say(f"{count} of {len(ledger[0])} transactions are restored, each whole and with its offset; the others came later")
        until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(last_ms / 1000 + 1))
        part = ["--topics", "ledger,numbers,table", "--until", until, "--allow-incomplete"]
        earlier, _ = restore(scratch, "part", ledger, *secret, *part)
        say(f"{earlier} until {until}")
        say("HOLDS")
    finally:
        kill(s3, nodes)
        gone(scratch)


main()
