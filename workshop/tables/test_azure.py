"""PyIceberg and Polars read tables in Azure's emulator."""

import base64
import os
import unittest
from unittest.mock import patch

import polars
from azure.storage.blob import BlobServiceClient
from tables import COMPACTED, PORTS, ROOT, TableCluster, server

KEY = base64.b64encode(b"tables-secret").decode()


class OnAzurite(unittest.TestCase):
    def test_tables_continue_after_a_kill(self):
        port = next(PORTS)
        azurite = [ROOT / "target/stores/node_modules/.bin/azurite-blob", "--disableTelemetry", "--skipApiVersionCheck",
                   "--blobHost", "127.0.0.1", "--blobPort", str(port)]
        endpoint = f"http://127.0.0.1:{port}/lake"
        connection = f"AccountName=lake;AccountKey={KEY};BlobEndpoint={endpoint}"
        settings = {"iceberg.warehouse": f"azure://lake/tables/main?endpoint={endpoint}"}
        self.enterContext(patch.dict(os.environ, AZURITE_ACCOUNTS=f"lake:{KEY}", AZURE_STORAGE_KEY=KEY))
        with TableCluster("azure") as cluster, server(azurite, port, cluster.root / "azurite.log"):
            with BlobServiceClient.from_connection_string(connection) as account:
                account.create_container("tables")
            cluster.reader = {"adls.connection-string": connection}
            cluster.begin(settings)
            for topic, configs in (("all", {}), ("newest", COMPACTED)):
                cluster.create(topic, configs)
                cluster.send_numbers(topic, range(500))
                cluster.await_table(topic)

            cluster.kill(1)
            cluster.begin(settings)
            for topic in ("all", "newest"):
                cluster.send_numbers(topic, range(500, 550))

            self.assertRegex(cluster.table("all").location(), "^abfss://tables@lake.dfs.core.windows.net/main/kafka/")
            self.assertEqual(cluster.numbers("all"), list(range(550)))
            self.assertEqual(cluster.numbers("newest"), list(range(450, 550)))
            options = {"adls.account-key": KEY, "azure_storage_endpoint": endpoint, "allow_http": "true"}
            frame = polars.scan_iceberg(cluster.table("newest"), storage_options=options, reader_override="native")
            self.assertEqual(sorted(frame.collect()["n"]), list(range(450, 550)))
