"""Installs the Helm chart, and uses the clusters that it starts."""

import base64
import json
import re
import ssl
import subprocess
import time
import unittest

from containers import Container, Host, barnabas, run, until
from kubernetes import CHART, CORE, NAMESPACE, ZONES, KubernetesCase, machine_ip, request

SERVICE = f"barnabas.{NAMESPACE}.svc.cluster.local"
BROKER_ONLY = {"image": {"repository": "barnabas-broker"}}
OPEN = {"security": {"enabled": False}}
RELEASE_05 = "e28843334"
SECURITY = {"enabled": True, "tlsSecret": "tls", "passwordSecret": "passwords"}
TABLES = {"tables": {"enabled": True, "warehouse": "/lake/tables"}, "volumeMounts": [{"name": "lake", "mountPath": "/lake"}],
          "volumes": [{"name": "lake", "persistentVolumeClaim": {"claimName": "lake"}}]}
EVERYTHING = {
    "security": SECURITY, "racks": {"enabled": True}, "sql": {"enabled": True}, "connect": {"enabled": True},
    "external": {"enabled": True, "host": "kafka-{id}.example.test", "tlsSecret": "external-tls",
                 "sourceRanges": ["127.0.0.0/8"], "annotations": {"example.test/name": "kafka-{id}"}},
    "monitoring": {"podMonitor": True, "rules": True, "basicAuthSecret": "prometheus"}}
BACKUP = {"url": "s3://backups/main", "keep": 7, "credentialsSecret": "bucket", "passwordSecret": "key",
          "serviceAccount": {"annotations": {"example.test/role": "backup"}}}
STANDBY = {"from": "east-0.test:9094,east-1.test:9094", "fromSecret": "east", "secret": "west", "options": ["--exclude", "tmp-*"]}


def render(values, check=True):
    """Without a cluster, as Argo CD does. Security is off, unless the values mention it."""
    return run("helm", "template", "barnabas", CHART, "-n", NAMESPACE, "-f", "-", stdin=json.dumps({**OPEN, **values}), check=check)


def install_earlier_chart(commit, folder, values):
    run("git", "-C", CHART.parents[2], "archive", "-o", folder / "earlier.tar", commit, "packaging/helm")
    run("tar", "-xf", folder / "earlier.tar", "-C", folder)
    run("helm", "install", "barnabas", folder / "packaging/helm/barnabas", "-f", "-", stdin=json.dumps(values))


def admin_properties(ca_file, password):
    return (f"security.protocol=SASL_SSL\nssl.truststore.location={ca_file}\nsasl.mechanism=SCRAM-SHA-512\n"
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
            f' username="admin" password="{password}";\n')


def tiered_in(url, **mount):
    return {"tieredStorage": {"url": url}, "volumeMounts": [{"name": "store", "mountPath": "/store/", **mount}]}


def assert_writes_a_table(pod):
    """With one row per key, which needs RocksDB's native library."""
    pod.container.exec("barnabas", "produce", "prices", "--key-separator", ":", stdin="a:1\nb:2\na:3\n")
    pod.container.exec("barnabas", "tables", "create", "prices", "--mode", "upsert", "--interval", "1s")
    until("the table's rows", lambda: re.search(
        r'"rows": ?2\b', pod.container.exec("barnabas", "tables", "describe", "prices", "--json", check=False).stdout))


class Values(unittest.TestCase):
    def test_the_chart_passes_lint(self):
        for values in ({}, EVERYTHING, {**EVERYTHING, "backup": BACKUP, "standby": STANDBY}):
            run("helm", "lint", "--strict", CHART, "-f", "/dev/stdin", stdin=json.dumps(values))

    def test_the_brokers_get_the_store_and_its_credentials(self):
        values = {"tieredStorage": {"url": "s3://history/a?region=r&encryption=kms", "credentialsSecret": "bucket"},
                  "serviceAccount": {"annotations": {"example.test/role": "brokers"}}}

        rendered = render(values).stdout

        self.assertIn("remote.log.storage.url=s3://history/a?region=r&encryption=kms\n", rendered)
        self.assertRegex(rendered, r'envFrom:\s+- secretRef: {name: "bucket"}')
        self.assertRegex(rendered, r"annotations:\s+example.test/role: brokers\nautomountServiceAccountToken")

    def test_a_folder_on_a_volume_is_a_store(self):
        for url in ("/store", "/store/a", "file:///store/a/", "file:/store/a"):
            self.assertIn(f"remote.log.storage.url={url}\n", render(tiered_in(url)).stdout)

    def test_the_broker_counts_the_cores_of_its_pod(self):
        for cpu, cores in (({}, ["2"]), ({"request": "4500m"}, ["5"]), ({"request": 2.5}, ["3"]), ({"limit": 4}, []),
                           ({"limit": 4, "cores": 8}, ["8"])):
            self.assertEqual(re.findall(r"ActiveProcessorCount=(\S+)", render({"cpu": cpu}).stdout), cores, cpu)

    def test_the_http_ports_accept_the_names_of_services_and_ingresses(self):
        rendered = render({"http": {"allowedHosts": ["console.example.test"]}}).stdout

        hosts = re.search(r"http.allowed.hosts=(.*)", rendered)[1].split(",")
        self.assertLessEqual({"barnabas", f"barnabas.{NAMESPACE}", SERVICE, "console.example.test"}, set(hosts))

    def test_openshift_can_choose_the_ids(self):
        ids = dict.fromkeys(("runAsUser", "runAsGroup", "fsGroup"))

        rendered = render({**EVERYTHING, "backup": BACKUP, "podSecurityContext": ids}).stdout

        self.assertNotRegex(rendered, "(runAsUser|runAsGroup|fsGroup):")
        self.assertEqual(rendered.count("runAsNonRoot: true"), 2)

    def test_a_copier_runs_only_with_a_primary_and_restarts_no_node(self):
        def nodes(values):
            return re.findall(r"(?ms)^kind: (?:StatefulSet|ConfigMap)$.*?(?:^---|\Z)", render(values).stdout)

        self.assertNotIn("copier", render({}).stdout)
        self.assertEqual(render({"standby": None}).stdout, render({}).stdout)
        self.assertEqual(nodes({"standby": STANDBY}), nodes({}))

    def test_without_a_cluster_no_secret_is_generated_and_no_port_is_left_open(self):
        for security in ({}, {"tlsSecret": "tls"}, {"passwordSecret": "passwords"}):
            refusal = render({"security": security, "monitoring": {"podMonitor": True}}, check=False).stderr
            self.assertRegex(refusal, "security.tlsSecret and security.passwordSecret.*security.enabled=false")

        rendered = render({"security": {"tlsSecret": "tls", "passwordSecret": "passwords"}}).stdout

        self.assertNotRegex(rendered, "kind: Secret|PLAINTEXT")
        self.assertIn("CLIENT:SASL_SSL", rendered)

    def test_the_readiness_probe_makes_the_pause_between_two_pods(self):
        for values in ({}, {"stopHoldSeconds": 0}, {"voters": 1}):
            rendered = render(values).stdout

            probe = dict(re.findall(r"(\w+): (\d+)\n", re.search(r"readinessProbe:\n( {12}.*\n)+", rendered)[0]))
            # A kubelet adds a probe when the container has started.
            self.assertGreaterEqual((int(probe.get("successThreshold", 1)) - 2) * int(probe["periodSeconds"]), 10)
            self.assertNotRegex(rendered, "(?m)^ *minReadySeconds:")

    def test_values_that_expose_or_break_a_cluster_are_refused(self):
        for values, message in (
                ({"external": {"enabled": True, "type": "NodePort"}}, "without authentication"),
                ({"external": {"enabled": True, "host": "one.test"}, "security": SECURITY}, "its own name"),
                ({"security": {"enabled": False, "tlsSecret": "tls"}}, "security.enabled is false"),
                ({"security": {"enable": True}}, "'enable' not allowed"),
                ({"security": SECURITY, "monitoring": {"podMonitor": True}}, "needs monitoring.basicAuthSecret"),
                ({"tables": {"enabled": True}}, "tables.warehouse: give a bucket"),
                ({"security": SECURITY, "standby": {"from": "east:9092"}}, "needs standby.secret"),
                ({"replicas": 1}, "at least voters"),
                ({"tieredStorage": {"url": "/tmp/store"}}, "a volume that all pods share"),
                (tiered_in("/stores"), "below a writable mountPath"),
                (tiered_in("file:///store/../tmp"), "below a writable mountPath"),
                (tiered_in("store"), "below a writable mountPath"),
                (tiered_in("/store", readOnly=True), "below a writable mountPath"),
                ({"backup": {"url": "/tmp/backups"}}, "below a writable mountPath"),
                ({"security": SECURITY, "backup": {"url": "s3://backups/main"}}, "backup.passwordSecret"),
                ({"replicas": 6, "scaleDownTo": 3}, "scaleDownTo differs"),
                ({"config": {"log.dirs": "/tmp"}}, "sets log.dirs itself"),
                ({"config": {"listeners": "A://:1"}}, "sets listeners itself")):
            self.assertIn(message, render(values, check=False).stderr)


class ControlPlane(KubernetesCase):
    def kubelet(self):
        """No pod runs."""

    def test_fewer_replicas_need_a_confirmation(self):
        self.helm({"replicas": 6})

        self.assertIn("scaleDownTo=3", self.helm({"replicas": 3}, check=False).stderr)
        self.helm({"replicas": 3, "scaleDownTo": 3})
        self.helm({"replicas": 4})

    def test_a_backup_pod_is_admitted_as_a_client_and_is_no_node(self):
        self.helm({"security": SECURITY, "backup": BACKUP, "networkPolicy": {"clients": []}})
        job = self.api("GET", f"/apis/batch/v1/namespaces/{NAMESPACE}/cronjobs/barnabas-backup")
        pod = job["spec"]["jobTemplate"]["spec"]["template"]
        pod["metadata"]["name"] = "backup"

        labels = self.api("POST", f"{CORE}/pods", pod)["metadata"]["labels"]

        policy = self.api("GET", f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/networkpolicies/barnabas")["spec"]
        self.assertEqual(policy["ingress"][1]["from"], [{"podSelector": {"matchLabels": labels}}])
        self.assertFalse(policy["podSelector"]["matchLabels"].items() <= labels.items())
        account = self.api("GET", f"{CORE}/serviceaccounts/{pod['spec']['serviceAccountName']}")
        self.assertEqual(account["metadata"]["annotations"]["example.test/role"], "backup")

    def test_a_copier_is_admitted_as_a_client_and_is_no_node(self):
        self.helm({"security": SECURITY, "standby": STANDBY, "networkPolicy": {"clients": []}})
        deployment = self.api("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/barnabas-copier")["spec"]
        pod = deployment["template"]
        pod["metadata"]["name"] = "copier"
        until("the default account", lambda: self.call("GET", f"{CORE}/serviceaccounts/default")[0] == 200)

        labels = self.api("POST", f"{CORE}/pods", pod)["metadata"]["labels"]

        policy = self.api("GET", f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/networkpolicies/barnabas")["spec"]
        self.assertEqual(policy["ingress"][1]["from"], [{"podSelector": {"matchLabels": labels}}])
        self.assertFalse(policy["podSelector"]["matchLabels"].items() <= labels.items())
        self.assertEqual((deployment["replicas"], deployment["strategy"]), (1, {"type": "Recreate"}))


class GeneratedSecrets(KubernetesCase):
    def kubelet(self):
        """No pod runs."""

    def secrets(self):
        return {name: self.secret(f"barnabas-generated-{name}") for name in ("ca", "tls", "passwords")}

    def protocols(self):
        settings = self.api("GET", f"{CORE}/configmaps/barnabas")["data"]["server.properties"]
        return set(re.findall(r":(\w+)", re.search("listener.security.protocol.map=.*", settings)[0]))

    def await_volumes(self):
        until("a volume claim", lambda: self.api("GET", f"{CORE}/persistentvolumeclaims")["items"])

    def assert_certificate_names(self, *hosts):
        for key, text in self.secret("barnabas-generated-tls").items():
            (self.folder / key).write_text(text)
        for host in hosts:
            run("openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-CAfile", self.folder / "ca.crt",
                "-verify_ip" if host[0].isdigit() else "-verify_hostname", host, self.folder / "tls.crt")

    def test_a_default_installation_is_secured_and_keeps_its_secrets(self):
        self.helm({})
        self.assertEqual(self.protocols(), {"SASL_SSL"})
        first = self.secrets()
        self.await_volumes()

        self.helm({"replicas": 4, "backup": BACKUP, "monitoring": EVERYTHING["monitoring"]})
        self.assertEqual(self.secrets(), first)
        manifest = run("helm", "get", "manifest", "barnabas").stdout
        run("helm", "rollback", "barnabas")
        run("helm", "uninstall", "barnabas")
        self.helm({})

        self.assertEqual(self.secrets(), first)
        self.assertEqual(set(re.findall(r'(?:secretName|secret: {name): "(barnabas.*?|)"', manifest)),
                         {"barnabas-generated-tls", "barnabas-generated-passwords"})
        self.assertEqual(set(first["tls"]), {"tls.crt", "tls.key", "ca.crt"})
        self.assertRegex("{admin-password} {node-password}".format(**first["passwords"]), r"^(\w{32}) (?!\1)\w{32}$")
        self.assert_certificate_names(SERVICE, "barnabas", f"barnabas.{NAMESPACE}.svc", "localhost", "127.0.0.1",
                                      f"barnabas-3.barnabas-nodes.{NAMESPACE}.svc.cluster.local")

    def test_the_same_ca_signs_new_names_and_a_renewal(self):
        self.helm({})
        first = self.secrets()

        self.helm({"external": {"enabled": True, "host": "kafka-{id}.example.test"}})
        self.assert_certificate_names(SERVICE, "kafka-0.example.test", "kafka-2.example.test")
        self.helm({"external": {"enabled": True, "type": "NodePort", "host": "127.0.2.1"}})
        self.assert_certificate_names(SERVICE, "127.0.2.1")
        run("kubectl", "delete", "secret", "barnabas-generated-tls")
        self.helm({})

        self.assert_certificate_names(SERVICE)
        self.assertNotEqual(self.secrets()["tls"]["tls.crt"], first["tls"]["tls.crt"])
        self.assertEqual(self.secrets()["tls"]["ca.crt"], first["ca"]["tls.crt"])
        self.assertIn("set external.host", self.helm({"external": {"enabled": True, "type": "NodePort"}}, check=False).stderr)

    def test_an_open_cluster_stays_open_until_it_is_stopped_and_secured(self):
        values = {"monitoring": {"podMonitor": True}, "standby": {"from": "east:9092"}}
        install_earlier_chart(RELEASE_05, self.folder, values)
        self.await_volumes()

        for refused in (values, {}, {"security": SECURITY}):
            self.assertIn("security.enabled=false", self.helm(refused, check=False).stderr)
        run("helm", "upgrade", "barnabas", CHART, "--reuse-values")
        self.helm({**values, **OPEN})
        self.assertEqual(self.protocols(), {"PLAINTEXT"})

        run("kubectl", "delete", "statefulset", "barnabas")
        self.assertRegex(self.helm({}, check=False).stderr, "security.passwordSecret.*security.enabled=false")
        self.helm({"security": {"passwordSecret": "passwords"}})
        self.assertEqual(self.protocols(), {"SASL_SSL"})

    def test_a_secured_cluster_is_not_opened_and_gets_no_other_secrets(self):
        install_earlier_chart(RELEASE_05, self.folder, {"security": SECURITY})

        for security, message in (({"enabled": False}, "security.enabled=true"),
                                  ({"tlsSecret": "tls"}, "security.passwordSecret=passwords"),
                                  ({"passwordSecret": "passwords"}, "security.tlsSecret=tls")):
            self.assertIn(message, self.helm({"security": security}, check=False).stderr)
        self.helm({"security": SECURITY})

        self.assertNotIn("generated", run("kubectl", "get", "secrets").stdout)

    def test_running_pods_get_another_secret_only_with_the_same_ca_and_password(self):
        self.helm({})

        for value, name, key in (("tlsSecret", "tls", "ca.crt"), ("passwordSecret", "passwords", "node-password")):
            same = self.secret(f"barnabas-generated-{name}")[key]
            run("kubectl", "create", "secret", "generic", f"same-{name}", f"--from-literal={key}={same}")
            run("kubectl", "create", "secret", "generic", f"other-{name}", f"--from-literal={key}=other")
            self.assertIn(f"the same {key}", self.helm({"security": {value: f"other-{name}"}}, check=False).stderr)
            self.helm({"security": {value: f"same-{name}"}})

    def test_a_lost_secret_is_not_replaced(self):
        self.helm({})

        for name in ("barnabas-generated-passwords", "barnabas-generated-ca"):
            saved = run("kubectl", "get", "secret", name, "-o", "json").stdout
            run("kubectl", "delete", "secret", name)
            self.assertIn(f"{name} is missing", self.helm({}, check=False).stderr)
            run("kubectl", "create", "-f", "-", stdin=saved)


class Defaults(KubernetesCase):
    def client(self, secured=True):
        """With the generated secrets, as the manual describes."""
        env, folder = {"BARNABAS_BOOTSTRAP_SERVER": f"{SERVICE}:9092"}, self.volume("client")
        if secured:
            password = self.secret("barnabas-generated-passwords")["admin-password"]
            (folder / "ca.crt").write_text(self.secret("barnabas-generated-tls")["ca.crt"])
            (folder / "properties").write_text(admin_properties("/client/ca.crt", password))
            env["BARNABAS_COMMAND_CONFIG"] = "/client/properties"
        return Container(self, "barnabas-broker", Host(), "client", env, [(folder, "/client", True)], ["sleep", "600"])

    def test_an_update_waits_for_replicas_and_loses_nothing(self):
        self.helm(BROKER_ONLY)
        self.await_rollout()
        client = self.client()
        client.exec("barnabas", "topics", "create", "orders", "--partitions", "6")
        writer = "for ((n = 1; n < 9999; n++)); do echo $n; [ ! -e /tmp/end ] || break; sleep 0.05; done"
        producer = subprocess.Popen(client.command("bash", "-c", f"{writer} | tee /tmp/sent | barnabas produce orders"),
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        before = dict(self.pods)

        # The StatefulSet's controller deletes pod 2 although pod 0 is down.
        self.held.add("barnabas-0")
        before["barnabas-0"].container.kill()
        self.helm({**BROKER_ONLY, "config": {"log.retention.ms": 604800000000}})
        until("the deletion of pod 2", lambda: before["barnabas-2"].stopping)
        time.sleep(8)
        self.assertTrue(before["barnabas-2"].container.running())
        self.held.clear()
        until("the stop of pod 2", lambda: not before["barnabas-2"].container.running())
        until("the return of pod 0", lambda: before["barnabas-0"].ready)
        self.unready_max = 0
        self.await_rollout()
        client.exec("touch", "/tmp/end")
        said = producer.communicate(timeout=60)[0]

        self.assertEqual((producer.returncode, self.unready_max), (0, 1), said)
        self.assertTrue(all(self.pods[name].host.ip != pod.host.ip for name, pod in before.items()))
        sent = client.exec("cat", "/tmp/sent").stdout.split()
        self.assertEqual(sorted(client.exec("barnabas", "consume", "orders").stdout.split(), key=int), sent)
        self.assertIn("604800000000", client.exec("barnabas", "configs", "describe", "--broker", "0", "--all").stdout)
        self.assert_ports_need_a_password()
        print(f"{len(sent)} records ", end="", flush=True)

    def assert_ports_need_a_password(self):
        self.outside_hosts.set({SERVICE: self.pods["barnabas-0"].host.ip})
        trust = ssl.create_default_context(cadata=self.secret("barnabas-generated-tls")["ca.crt"])
        for path in ("9404/metrics", "9481/subjects", "9481/console/api/v1/topics"):
            self.assertEqual(request(f"https://{SERVICE}:{path}", trust)[0], 401, path)
        self.assertNotEqual(self.client(secured=False).exec("barnabas", "topics", "list", check=False).returncode, 0)

    def test_an_open_cluster_stays_inside_is_monitored_grows_and_keeps_its_budget(self):
        values = {**BROKER_ONLY, **OPEN, "monitoring": {"podMonitor": True, "rules": True}}
        self.helm(values)
        self.await_rollout()
        first = dict(self.pods)
        client = self.client(secured=False)

        self.assertEqual({each["spec"]["type"] for each in self.api("GET", f"{CORE}/services")["items"]}, {"ClusterIP"})
        self.assertEqual(len({pod.spec["nodeName"] for pod in first.values()}), 3)
        self.assertTrue(all(pod.probe("livenessProbe") and pod.probe("startupProbe") for pod in first.values()))
        client.exec("barnabas", "produce", "orders", stdin="one\n")
        registry = f"http://{first['barnabas-0'].host.ip}:9481/subjects"
        self.assertEqual(request(registry, headers={"Host": f"{SERVICE}:9481"}), (200, "[]"))
        self.assert_alerts_are_evaluated()

        self.assertIn("voters can't be changed", self.helm({**values, "voters": 1}, check=False).stderr)
        self.helm({**values, "replicas": 4})
        self.await_rollout()
        self.assertEqual({name: self.pods[name] for name in first}, first)
        self.assertRegex(client.exec("barnabas", "cluster").stdout, r"(?m)^3 .* up +observer")

        budget = f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/barnabas"
        until("the budget", lambda: self.api("GET", budget)["status"]["disruptionsAllowed"])
        evictions = [self.call("POST", f"{CORE}/pods/{name}/eviction",
                               {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})[0]
                     for name in ("barnabas-3", "barnabas-1")]
        self.assertEqual(evictions, [201, 429])

    def assert_alerts_are_evaluated(self):
        """Prometheus gets the chart's rules, and the pods as targets. One more target is down."""
        rules = self.api("GET", f"/apis/monitoring.coreos.com/v1/namespaces/{NAMESPACE}/prometheusrules/barnabas")["spec"]
        (self.folder / "rules.json").write_text(json.dumps(rules))
        targets = [f"{pod.host.ip}:9404" for pod in self.pods.values()] + ["127.0.0.1:9404"]
        (self.folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "2s", "evaluation_interval": "2s"},
            "rule_files": ["rules.json", str(CHART / "files/alerts.yaml")],
            "scrape_configs": [{"job_name": f"{NAMESPACE}/barnabas", "static_configs": [{"targets": targets}]}]}))
        self.daemon("prometheus", "--web.listen-address=127.0.0.1:9090")

        def ask(path):
            status, text = request(f"http://127.0.0.1:9090/api/v1/{path}")
            return json.loads(text)["data"] if status == 200 else {}

        def all_rules():
            return [rule for group in ask("rules").get("groups", []) for rule in group["rules"]]

        until("three scrapes", lambda: len(ask("query?query=barnabas_controller_active").get("result", [])) == 3, 30)
        until("only the alert for the missing target", lambda: {rule["health"] for rule in all_rules()} == {"ok"}
              and [rule["name"] for rule in all_rules() if rule.get("alerts")] == ["BarnabasBrokerDown"], 30)
        for rule in rules["groups"][0]["rules"]:
            self.assertIn(f'job="{NAMESPACE}/barnabas"', rule["expr"])


class Release03(KubernetesCase):
    COMMIT = "f3cb6aa3"

    def test_its_chart_starts_this_image_and_its_values_start_this_chart(self):
        install_earlier_chart(self.COMMIT, self.folder, BROKER_ONLY)
        self.await_rollout()
        self.pods["barnabas-0"].container.exec("barnabas", "produce", "orders", stdin="one\n")

        # This takes the earlier chart's defaults too, and so lacks all values that are new.
        run("helm", "upgrade", "barnabas", CHART, "--reuse-values")
        self.await_rollout()

        self.assertEqual(self.pods["barnabas-1"].container.exec("barnabas", "consume", "orders").stdout, "one\n")


class Release05(Release03):
    COMMIT = RELEASE_05


class SingleNode(KubernetesCase):
    def test_a_node_port_serves_clients_tables_are_written_and_sql_stays_off(self):
        self.create_shared_claim("lake")
        self.helm({**TABLES, **OPEN, "replicas": 1, "voters": 1,
                   "external": {"enabled": True, "type": "NodePort", "allowUnauthenticated": True}})
        self.await_rollout()
        pod = self.pods["barnabas-0"]
        address = machine_ip(pod.spec["nodeName"]) + ":31090"

        barnabas("produce", "orders", "-b", address, stdin="one\n")

        self.assertEqual(barnabas("consume", "orders", "-b", address).stdout, "one\n")
        self.assertIn("sql.enable is false", pod.container.exec("barnabas", "sql", "-e", "SHOW STREAMS", check=False).stderr)
        assert_writes_a_table(pod)


class Secured(KubernetesCase):
    PASSWORD = "of,the=admin+1/"
    LOGIN = {"Authorization": "Basic " + base64.b64encode(f"admin:{PASSWORD}".encode()).decode()}

    def create_secrets(self):
        self.ca = self.certificate("ca", "DNS:ca")
        for name, hosts in (("tls", f"DNS:*.barnabas-nodes.{NAMESPACE}.svc.cluster.local,DNS:{SERVICE}"),
                            ("external-tls", "DNS:*.example.test")):
            own = self.certificate(name, hosts, self.ca)
            run("kubectl", "create", "secret", "generic", name, f"--from-file=tls.crt={own}.crt",
                f"--from-file=tls.key={own}.key", f"--from-file=ca.crt={self.ca}.crt")
        run("kubectl", "create", "secret", "generic", "passwords", f"--from-literal=admin-password={self.PASSWORD}",
            "--from-literal=node-password=of-the-nodes\n")

    def from_outside(self, password, *command, **options):
        file = self.folder / "client.properties"
        file.write_text(admin_properties(f"{self.ca}.crt", password))
        return barnabas(*command, "-b", "kafka-1.example.test:9094", "--command-config", file, **options)

    def test_all_parts_run_with_tls_passwords_and_racks(self):
        self.create_secrets()
        self.helm(EVERYTHING)
        self.await_rollout()
        for each in self.pods.values():
            self.await_connect(each)
        self.outside_hosts.set({f"kafka-{n}.example.test": f"127.0.1.{n + 1}" for n in range(3)})
        pod = self.pods["barnabas-0"]

        self.from_outside(self.PASSWORD, "produce", "people", stdin='{"name": "Ada"}\n')
        self.assertIn("uthentication", self.from_outside("wrong", "topics", "list", check=False).stderr)
        brokers = self.from_outside(self.PASSWORD, "cluster", "describe").stdout
        racks = dict(re.findall(r"(?m)^\d +kafka-(\d).example.test +9094 +(\w+)", brokers))
        self.assertEqual(racks, {name[-1]: ZONES[each.spec["nodeName"]] for name, each in self.pods.items()})
        self.assertEqual(sorted(racks.values()), ["a", "b", "c"])

        pod.container.exec("barnabas", "sql", "-e", "SET 'auto.offset.reset'='earliest';"
                           "CREATE STREAM people (name STRING) WITH (kafka_topic='people', value_format='JSON');"
                           "CREATE TABLE counts AS SELECT name, COUNT(*) AS n FROM people GROUP BY name;")
        pod.container.exec("barnabas", "connect", "list")
        until("the query's result", lambda: "Ada" in pod.container.exec("barnabas", "consume", "COUNTS", "--format", "%k\\n").stdout, 50)
        self.assert_ports_need_a_password(pod)
        self.assert_memory_fits(pod)
        pod.container.exec(*pod.main["lifecycle"]["preStop"]["exec"]["command"])

    def test_tables_are_written_and_their_catalog_needs_a_password(self):
        self.create_secrets()
        self.create_shared_claim("lake")
        self.helm({**TABLES, "security": SECURITY})
        self.await_rollout()

        assert_writes_a_table(self.pods["barnabas-0"])

        trust = ssl.create_default_context(cafile=f"{self.ca}.crt")
        url = f"https://{SERVICE}:9481/iceberg/v1/namespaces/kafka/tables/prices"
        for pod in self.pods.values():
            self.outside_hosts.set({SERVICE: pod.host.ip})
            self.assertEqual((request(url, trust)[0], request(url, trust, headers=self.LOGIN)[0]), (401, 200))

    def await_connect(self, pod):
        """A pod is ready before its workers have started. On few cores, their starts make a command's login time out."""
        self.outside_hosts.set({SERVICE: pod.host.ip})
        trust = ssl.create_default_context(cafile=f"{self.ca}.crt")
        until("Kafka Connect", lambda: request(f"https://{SERVICE}:8083/health", trust, headers=self.LOGIN)[0] == 200, 240)

    def assert_ports_need_a_password(self, pod):
        self.outside_hosts.set({SERVICE: pod.host.ip})
        trust = ssl.create_default_context(cafile=f"{self.ca}.crt")
        for path in ("9404/metrics", "9481/subjects", "9481/console/api/v1/topics", "8083/connectors", "8088/info"):
            url = f"https://{SERVICE}:{path}"
            self.assertEqual((request(url, trust)[0], request(url, trust, headers=self.LOGIN)[0]), (401, 200), path)

    def assert_memory_fits(self, pod):
        """The limit has room for what the four JVMs use now, and for all their heaps on top of that."""
        jvms = pod.container.jvms()
        heaps = [int([word for word in words if word.startswith("-Xmx")][-1][4:-1]) for words, _ in jvms]
        resident = sum(peak for _, peak in jvms)
        limit = int(pod.main["resources"]["limits"]["memory"].removesuffix("Mi"))
        self.assertEqual(sorted(heaps), [512, 512, 512, 1024])
        self.assertLess(resident + sum(heaps), limit)
        print(f"{resident} of {limit} MiB ", end="", flush=True)
