"""Runs the packaged images with `podman run`."""

import re

from engine import HERE, HOME, EngineCase, barnabas, get, run, until


class Image(EngineCase):
    def test_the_broker_and_the_logged_console_answer_on_published_ports(self):
        node = self.start("-p", "127.0.0.1:9092:9092", "-p", "127.0.0.1:9481:9481", "barnabas")

        barnabas("produce", "orders", stdin="one\n")

        self.assertIn("orders", get(re.search(r"http://\S+/console/", node.log())[0] + "api/v1/topics"))
        run("podman", "stop", node.name)
        self.assertEqual(node.exit_code(), 0)

    def test_the_console_stays_closed_if_sql_is_set_to_loopback(self):
        node = self.start("-e", "KAFKA_SQL_LISTENER=8088", "barnabas")

        self.assertIn("answer only inside this container", node.log())

    def test_a_user_who_cannot_write_the_data_folder_is_told_of_group_0(self):
        ended = run("podman", "run", "--user", "1001:1001", "barnabas-broker", check=False)

        self.assertIn('user: "1001:0"', ended.stderr)

    def test_a_container_without_a_broker_is_unhealthy(self):
        run("podman", "run", "--detach", "--name", "idle", "barnabas", "sleep", 100)

        self.assertEqual(run("podman", "healthcheck", "run", "idle", check=False).returncode, 1)

    def test_the_broker_runs_without_a_jmx_exporter_that_cannot_start(self):
        for image, address, warning in (("barnabas-broker", "7071", "use the full package"),
                                        ("barnabas", "9092", "already in use")):
            node = self.start("-v", f"{HOME}/java:/jars:ro", "-v", f"{HERE}/projects:/rules:ro", "-e",
                              f"KAFKA_OPTS=-javaagent:/jars/jmx_prometheus_javaagent.jar={address}:/rules/rules.yaml",
                              image)

            until("the warning", lambda node=node, warning=warning: warning in node.log(), 30)
            node.await_health()
