"""The catalog has the broker's TLS, logins and ACLs, and the writer needs few permissions."""

import os
import unittest
from unittest.mock import patch

import requests
from confluent_kafka.admin import AclBinding, AdminClient
from lost_quorum import eventually, secure
from pyiceberg.exceptions import ForbiddenError, NoSuchTableError, OAuthError, UnauthorizedError
from tables import TableCluster

WRITER = [("topic", "_barnabas_tables", "literal", "create read write describe_configs"),
          ("group", "_barnabas_tables", "prefixed", "read delete"),
          ("topic", "orders", "literal", "read")]


def login(user, password=None):
    return {"type": "basic", "basic": {"username": user, "password": password or f"{user}-secret"}}


class Security(unittest.TestCase):
    def test_only_a_topics_readers_get_its_tables(self):
        with TableCluster("security") as cluster:
            self.begin(cluster)
            for each in WRITER:
                self.allow("writer", *each)
            self.allow("ann", "topic", "orders", "literal", "describe alter_configs")
            cluster.create("orders")
            cluster.send_numbers("orders", range(10))
            cluster.send("orders", [{"value": "bad"}])
            self.assertEqual(cluster.numbers("orders"), list(range(10)))

            self.assertRaises(UnauthorizedError, cluster.catalog, auth={"type": "noop"})
            self.assertRaises(UnauthorizedError, cluster.catalog, auth=login("ann", "wrong"))
            self.assertRaisesRegex(OAuthError, "HTTP Basic", cluster.catalog, auth=None, credential="ann:ann-secret")
            self.assertRaises(requests.exceptions.SSLError, requests.get, cluster.url(), verify=requests.certs.where())
            ann = cluster.catalog(auth=login("ann"))
            for namespace in ("kafka", "kafka_errors"):
                self.assertEqual(ann.list_tables(namespace), [])
                self.assertFalse(ann.table_exists((namespace, "orders")))
                self.assertRaises(NoSuchTableError, ann.load_table, (namespace, "orders"))
            cluster.client = ["--command-config", "ann"]
            self.assertRegex(cluster.ask("configs set --topic orders iceberg.enable=false", code=None), "(?i)authoriz")

            self.allow("ann", "topic", "orders", "literal", "read")
            eventually("ann sees the table", lambda: ann.table_exists("kafka.orders"))
            self.assertEqual(len(ann.load_table("kafka.orders").scan().to_arrow()), 10)
            self.assertEqual(len(ann.load_table("kafka_errors.orders").scan().to_arrow()), 1)
            self.assertRaises((ForbiddenError, NotImplementedError), ann.drop_table, "kafka.orders")

            cluster.create("hidden")
            cluster.send_numbers("hidden", [1])
            self.assertRegex(cluster.await_table("hidden", "FAILED")["reason"], "(?i)authoriz")
            self.allow("writer", "topic", "hidden", "literal", "read")
            self.assertEqual(cluster.numbers("hidden"), [1])

            cluster.ask("configs set --topic orders iceberg.enable=false")
            eventually("the table's group is deleted", lambda: "_barnabas_tables_orders" not in [
                each.group_id for each in self.admin.list_consumer_groups().result().valid])

    def begin(self, cluster):
        secure(cluster)
        authority = str(cluster.root / "barnabas-secure/ca.pem")
        with (cluster.root / "users").open("a") as users:
            users.write("SCRAM-SHA-512=[name=writer,password=writer-secret]\n")
        (cluster.root / "writer").write_text((cluster.root / "ann").read_text().replace('"ann', '"writer'))
        cluster.scheme, cluster.http.verify, cluster.http.auth = "https", authority, ("admin", "admin-secret")
        # This variable would override PyIceberg's ssl.cabundle.
        self.enterContext(patch.dict(os.environ, REQUESTS_CA_BUNDLE=authority))
        cluster.reader = {"auth": login("admin")}
        cluster.kafka |= {"security.protocol": "SASL_SSL", "ssl.ca.location": authority, "sasl.username": "admin",
                          "sasl.mechanism": "SCRAM-SHA-512", "sasl.password": "admin-secret"}
        cluster.begin({"iceberg.client.config": cluster.root / "writer"})
        self.admin = AdminClient(cluster.kafka)

    def allow(self, user, kind, name, pattern, operations):
        bindings = [AclBinding(kind, name, pattern, f"User:{user}", "*", each, "allow") for each in operations.split()]
        for each in self.admin.create_acls(bindings).values():
            each.result()
