"""What a restore does with tables."""

import unittest

from tables import COMPACTED, TableCluster


class Backup(unittest.TestCase):
    def test_a_restored_cluster_makes_tables_of_its_own_in_the_same_warehouse(self):
        with TableCluster("source") as source, TableCluster("copy") as copy:
            source.begin()
            for topic, configs in (("events", {}), ("newest", COMPACTED)):
                source.create(topic, configs)
                source.send_numbers(topic, range(200))
                source.await_table(topic)
            source.ask("backup saved")
            copy.begin({"iceberg.warehouse": source.root / "barnabas-tables"})

            copy.ask(f"restore {source.root}/saved")
            copy.send_numbers("events", [1000])
            source.send_numbers("events", [2000])

            self.assertEqual(copy.numbers("events"), [*range(200), 1000])
            self.assertEqual(source.numbers("events"), [*range(200), 2000])
            self.assertEqual(copy.numbers("newest"), list(range(100, 200)))
            self.assertNotEqual(copy.table("events").location(), source.table("events").location())

    def test_a_restored_topic_continues_its_table_unless_that_is_ahead(self):
        with TableCluster("restore") as cluster:
            cluster.begin()
            for topic in ("level", "ahead"):
                cluster.create(topic)
                cluster.send_numbers(topic, range(5))
            cluster.ask("backup saved")
            cluster.send_numbers("ahead", [5])
            cluster.await_table("ahead")
            location = cluster.table("level").location()

            cluster.ask("restore saved --topics ahead --prefix old-")
            self.assertEqual(cluster.numbers("old-ahead"), list(range(5)))

            cluster.ask("topics delete level ahead --force")
            cluster.ask("restore saved --topics level,ahead")
            for topic in ("level", "ahead"):
                cluster.send_numbers(topic, [10, 11])
            self.assertEqual(cluster.numbers("level"), [*range(5), 10, 11])
            self.assertEqual(cluster.table("level").location(), location)

            token = cluster.await_table("ahead", "BLOCKED")["resumeToken"]
            cluster.ask(f"configs set --topic ahead iceberg.resume={token}")
            self.assertEqual(cluster.numbers("ahead"), [*range(6), 10, 11])
