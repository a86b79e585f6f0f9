"""Tables last through upgrades, and through a rollback to the previous release or to 0.4."""

import json
import os
import pathlib
import subprocess
import unittest
from unittest.mock import patch

from lost_quorum import TODAY, eventually
from tables import COMPACTED, ROOT, TableCluster, listens, values


def release(commit):
    return subprocess.check_output([ROOT / "workshop/releases/build", commit], text=True).strip()


def previous_release():
    return release("e28843334")


def release_04():
    return release("7b3516f45")


def switch(cluster, launcher):
    cluster.kill(*cluster.nodes)
    cluster.start(*cluster.nodes, launcher=launcher)
    eventually("the catalog listens", lambda: listens(cluster.http_port[1]))


class Upgrade(unittest.TestCase):
    def test_a_table_continues_after_an_upgrade_and_a_rollback(self):
        earlier = previous_release()
        with TableCluster("previous", 3) as cluster:
            cluster.begin(launcher=earlier)
            cluster.create("events")
            cluster.send_numbers("events", [0])
            cluster.await_table("events")

            for n, launcher in enumerate((TODAY, earlier, TODAY), start=1):
                switch(cluster, launcher)
                cluster.send_numbers("events", [n])
                self.assertEqual(cluster.numbers("events"), list(range(n + 1)))

    def test_each_release_continues_and_cleans_the_files_of_the_other(self):
        earlier = release_04()
        with TableCluster("upgrade", 3) as cluster:
            def first_letters():
                """`0` for Iceberg's names, and `b` for those of release 0.4."""
                return {file.name[0] for file in cluster.root.glob("barnabas-tables/*/*/metadata/*.json")}
            cluster.begin(launcher=earlier)
            cluster.create("events")
            cluster.send_numbers("events", [0])
            cluster.send("events", [{"value": "bad"}])
            cluster.await_table("events")
            self.assertEqual(first_letters(), {"b"})

            switch(cluster, TODAY)
            eventually("the idle tables have only Iceberg's names", lambda: first_letters() == {"0"})
            self.assertEqual(cluster.numbers("events"), [0])

            switch(cluster, earlier)
            self.assertEqual(cluster.numbers("events"), [0])
            for n in range(1, 14):
                cluster.send_numbers("events", [n])
                cluster.send("events", [{"value": "bad"}])
                cluster.await_table("events")
            eventually("release 0.4 has deleted those files", lambda: first_letters() == {"b"})

            switch(cluster, TODAY)
            eventually("the tables have Iceberg's names again", lambda: first_letters() == {"0"})
            self.assertEqual(cluster.numbers("events"), list(range(14)))
            self.assertEqual(len(cluster.rows("events", "kafka_errors")), 14)

    def test_a_further_column_waits_for_finalize_so_that_a_rollback_keeps_the_rows(self):
        with TableCluster("retyped", 3) as cluster:
            def send(key, kind, n):
                schema = {"type": "struct", "fields": [{"field": "n", "type": kind}]}
                cluster.send("events", [{"key": key, "value": json.dumps({"schema": schema, "payload": {"n": n}})}])

            def upgrade_and_retype(key):
                switch(cluster, TODAY)
                send(key, "string", "x")
                eventually("the table waits", lambda: "finalize" in str(cluster.status()))
            cluster.begin(launcher=release_04())
            cluster.create("events", COMPACTED)
            send("a", "int64", 1)
            cluster.await_table("events")

            upgrade_and_retype("b")
            switch(cluster, release_04())
            send("a", "int64", 2)
            self.assertEqual(values(cluster.rows("events")), [{"n": 2}])

            upgrade_and_retype("c")
            cluster.ask("cluster wait")
            cluster.ask("cluster finalize --execute")
            self.assertEqual(values(cluster.rows("events")), [{"n": 2, "n_2": None}, {"n": None, "n_2": "x"}])

    def test_only_a_new_warehouse_leaves_the_folder_of_an_archive(self):
        for exists in (False, True):
            with self.subTest(exists=exists), TableCluster("archive") as cluster:
                usual, lasting = cluster.root / "barnabas-tables", cluster.root / "home"
                if exists:
                    usual.mkdir()
                # The cluster's folder plays that of the release.
                options = f"{os.environ['BARNABAS_OPTS']} -Dbarnabas.lib={cluster.root}/lib"
                with patch.dict(os.environ, XDG_DATA_HOME=str(lasting)):
                    with patch.dict(os.environ, BARNABAS_OPTS=options):
                        cluster.begin()
                    cluster.create("events")
                    cluster.send_numbers("events", [0])
                    cluster.await_table("events")

                    cluster.kill(1)
                    cluster.start(1)
                cluster.await_health([1])
                cluster.send_numbers("events", [1])

                self.assertEqual(cluster.numbers("events"), [0, 1])
                location = pathlib.Path(cluster.table("events").location().removeprefix("file://"))
                self.assertIn(usual if exists else lasting / "barnabas-tables", location.parents)
