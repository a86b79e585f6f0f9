"""A Kubernetes cluster with the real etcd, API server, controllers and scheduler on loopback.

The kubelet, the cluster's DNS and the proxy for services are stand-ins. Network policies are not enforced.
"""

import base64
import json
import os
import re
import secrets
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request

from containers import GATEWAY, ROOT, Container, ContainerCase, Host, PublishedPort, log_file, run, until

CHART = ROOT / "packaging/helm/barnabas"
NAMESPACE = "streams"
CORE = f"/api/v1/namespaces/{NAMESPACE}"
ZONES = {"machine-1": "a", "machine-2": "b", "machine-3": "c", "machine-4": "a"}
CONTROLLERS = "statefulset,serviceaccount,root-ca-cert-publisher,disruption,endpointslice,persistentvolume-binder"


def request(url, context=None, **options):
    """Returns status and body. The status is 0 if there is no response."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    try:
        with opener.open(urllib.request.Request(url, **options), timeout=20) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()
    except OSError as error:
        return 0, str(error)


def machine_ip(name):
    return "127.0.2." + name.split("-")[1]


class KubernetesCase(ContainerCase):
    def setUp(self):
        super().setUp()
        self.token = secrets.token_hex()
        self.pods, self.slices, self.published = {}, [], set()
        # The pods whose containers the kubelet does not start, and the most pods that were not ready at once.
        self.held, self.unready_max = set(), 0
        self.start_control_plane()
        self.create_machines()
        self.ended = threading.Event()
        self.failures = []
        self.threads = []
        self.addCleanup(self.stop_kubelet)
        self.background(self.kubelet)

    def certificate(self, name, names, issuer=None):
        signer = ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key", "-addext", "basicConstraints=CA:FALSE"]
        path = self.folder / name
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", 90, "-subj", f"/CN={name}",
            "-addext", f"subjectAltName={names}", "-keyout", f"{path}.key", "-out", f"{path}.crt", *(signer if issuer else []))
        return path

    def daemon(self, *command):
        with log_file(f"{self.id()}-{command[0]}") as log:
            process = subprocess.Popen([str(word) for word in command], stdout=log, stderr=log, cwd=self.folder)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def start_control_plane(self):
        own = self.certificate("api", f"IP:127.0.0.1,IP:{GATEWAY}")
        self.trust = ssl.create_default_context(cafile=f"{own}.crt")
        (self.folder / "tokens").write_text(f"{self.token},admin,admin,system:masters\n")
        config = self.folder / "kubeconfig"
        config.touch(0o600)
        config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443", "certificate-authority": f"{own}.crt"}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))
        os.environ["KUBECONFIG"], os.environ["KUBECACHEDIR"] = str(config), str(self.folder / "cache")
        self.daemon("etcd", "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379")
        self.daemon("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
                    f"--advertise-address={GATEWAY}", f"--tls-cert-file={own}.crt", f"--tls-private-key-file={own}.key",
                    "--token-auth-file=tokens", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.78.0.0/24",
                    f"--service-account-key-file={own}.key", f"--service-account-signing-key-file={own}.key",
                    "--service-account-issuer=test", "--disable-admission-plugins=TaintNodesByCondition")
        until("the API server", lambda: self.call("GET", "/readyz")[0] == 200)
        PublishedPort(self, (GATEWAY, 443), lambda: ("127.0.0.1", 6443))
        common = [f"--kubeconfig={config}", "--leader-elect=false", "--secure-port=0"]
        self.daemon("kube-controller-manager", *common, f"--controllers={CONTROLLERS}", f"--root-ca-file={own}.crt")
        self.daemon("kube-scheduler", *common)

    def create_machines(self):
        self.api("POST", "/api/v1/namespaces",
                 {"metadata": {"name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        for name, zone in ZONES.items():
            self.api("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}},
                "status": {"allocatable": {"cpu": "4", "memory": "16Gi", "pods": "10"}}})
            self.api("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": f"disk-of-{name}"},
                "spec": {"capacity": {"storage": "50Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/unused"}}})
        # Without the Prometheus operator's schemas.
        for kind in ("PodMonitor", "PrometheusRule"):
            schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
            self.api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
                "metadata": {"name": f"{kind.lower()}s.monitoring.coreos.com"},
                "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                         "names": {"kind": kind, "plural": f"{kind.lower()}s"},
                         "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})

    def create_shared_claim(self, name):
        size, modes = {"storage": "1Gi"}, {"accessModes": ["ReadWriteMany"]}
        self.api("POST", "/api/v1/persistentvolumes",
                 {"metadata": {"name": name}, "spec": {**modes, "capacity": size, "hostPath": {"path": "/unused"}}})
        self.api("POST", f"{CORE}/persistentvolumeclaims",
                 {"metadata": {"name": name}, "spec": {**modes, "resources": {"requests": size}}})

    def call(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        return request(f"https://127.0.0.1:6443{path}", self.trust, method=method, data=body and json.dumps(body).encode(),
                       headers={"Authorization": f"Bearer {self.token}", "Content-Type": kind})

    def api(self, method, path, body=None):
        status, text = self.call(method, path, body)
        assert status // 100 == 2, f"{method} {path}: {status} {text}"
        return json.loads(text)

    def helm(self, values, **options):
        return run("helm", "upgrade", "--install", "barnabas", CHART, "--reset-values", "-f", "-",
                   stdin=json.dumps(values), **options)

    def secret(self, name):
        data = self.api("GET", f"{CORE}/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def await_rollout(self):
        def complete():
            assert not self.failures, self.failures
            state = self.api("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/barnabas")
            status, replicas = state["status"], state["spec"]["replicas"]
            return (status.get("observedGeneration") == state["metadata"]["generation"]
                    and status.get("updatedReplicas") == status.get("readyReplicas") == status["replicas"] == replicas)
        until("the rollout", complete, 150)

    def background(self, work, *arguments):
        def guarded():
            try:
                work(*arguments)
            except Exception as failure:
                self.failures.append(repr(failure))
                raise
        self.threads.append(threading.Thread(target=guarded, daemon=True))
        self.threads[-1].start()

    def stop_kubelet(self):
        self.ended.set()
        for thread in self.threads:
            thread.join()
        self.assertEqual(self.failures, [])

    def doCleanups(self):
        # The kubelet would restart the containers that the cleanups kill.
        if hasattr(self, "ended"):
            self.ended.set()
        return super().doCleanups()

    def kubelet(self):
        while not self.ended.wait(0.3):
            for each in self.api("GET", f"{CORE}/pods")["items"]:
                known = self.pods.get(each["metadata"]["name"])
                if known and known.uid == each["metadata"]["uid"]:
                    known.deleted = "deletionTimestamp" in each["metadata"]
                elif "nodeName" in each["spec"]:
                    self.pods[each["metadata"]["name"]] = pod = Pod(self, each)
                    self.background(pod.run)
            self.unready_max = max(self.unready_max, sum(not pod.ready for pod in self.pods.values()))
            self.slices = self.api("GET", f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices")["items"]
            self.serve(self.api("GET", f"{CORE}/services")["items"])

    def endpoints(self, service):
        return [(endpoint, each["ports"]) for each in self.slices
                if each["metadata"]["labels"]["kubernetes.io/service-name"] == service
                for endpoint in each.get("endpoints") or [] if endpoint["conditions"]["ready"]]

    def serve(self, services):
        """Resolves the names of services and pods. The load balancer of pod N has the address 127.0.1.N+1."""
        names = {name: pod.host.ip for name, pod in self.pods.items()}
        for service in services:
            name, spec = service["metadata"]["name"], service["spec"]
            for endpoint, _ in self.endpoints(name):
                prefix = endpoint["hostname"] + "." if spec["clusterIP"] == "None" else ""
                names[f"{prefix}{name}.{NAMESPACE}.svc.cluster.local"] = endpoint["addresses"][0]
            if spec["type"] != "ClusterIP" and name not in self.published and self.endpoints(name):
                self.published.add(name)
                port, machine = spec["ports"][0], self.endpoints(name)[0][0]["nodeName"]
                address = ((machine_ip(machine), port["nodePort"]) if spec["type"] == "NodePort"
                           else (f"127.0.1.{int(name.split('-')[1]) + 1}", port["port"]))
                PublishedPort(self, address, lambda name=name: next(
                    ((endpoint["addresses"][0], ports[0]["port"]) for endpoint, ports in self.endpoints(name)), None))
        self.hosts.set(names)


class Pod:
    """Runs a pod as a kubelet does: volumes, variables, init containers, probes, restarts and the preStop hook."""

    def __init__(self, cluster, manifest):
        self.cluster, self.spec = cluster, manifest["spec"]
        self.name, self.uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
        self.main = self.spec["containers"][0]
        self.host = Host()
        self.container, self.ready, self.deleted, self.stopping = None, False, False, False

    def run(self):
        self.volumes = {each["name"]: self.volume(each) for each in self.spec["volumes"]}
        self.report()
        for each in self.spec.get("initContainers", []):
            init = self.start(each)
            assert init.process.wait(60) == 0, init.log.read_text()
        probe, failed_at = self.main["readinessProbe"], time.monotonic()
        while not self.deleted:
            if self.cluster.ended.wait(0.5):
                return
            if self.name not in self.cluster.held and not (self.container and self.container.running()):
                assert not self.container or self.container.killed, self.container.log.read_text()[-3000:]
                self.container = self.start(self.main)
            passed = self.probe("readinessProbe")
            if not passed:
                failed_at = time.monotonic()
            successes = 1 + (time.monotonic() - failed_at) // probe["periodSeconds"]
            if self.ready != (passed and successes >= probe["successThreshold"]):
                self.ready = not self.ready
                self.report()
        self.terminate()

    def terminate(self):
        self.stopping = True
        if "lifecycle" in self.main:
            hook = self.container.exec(*self.main["lifecycle"]["preStop"]["exec"]["command"], check=False)
            assert hook.returncode == 0 or self.cluster.ended.is_set(), hook.stderr
        self.ready = False
        assert self.container.stop() == 0 or self.cluster.ended.is_set()
        self.host.remove()
        self.cluster.api("DELETE", f"{CORE}/pods/{self.name}?gracePeriodSeconds=0")

    def probe(self, kind):
        probe = self.main[kind]["httpGet"]
        port = next(each["containerPort"] for each in self.main["ports"] if each["name"] == probe["port"])
        # A kubelet verifies no certificate.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return request(f"{probe['scheme'].lower()}://{self.host.ip}:{port}{probe['path']}", context)[0] == 200

    def report(self):
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.cluster.api("PATCH", f"{CORE}/pods/{self.name}/status", {"status": {
            "phase": "Running", "podIP": self.host.ip, "podIPs": [{"ip": self.host.ip}],
            "conditions": [{"type": "Ready", "status": str(self.ready), "lastTransitionTime": now}]}})

    def volume(self, volume):
        if "persistentVolumeClaim" in volume:
            return self.cluster.volume(volume["persistentVolumeClaim"]["claimName"])
        folder = self.cluster.volume(f"{self.uid}-{volume['name']}")
        for source in volume.get("projected", {}).get("sources", [volume]):
            for name, text in self.files(source).items():
                (folder / name).write_text(text)
        return folder

    def files(self, source):
        api = self.cluster.api
        if "configMap" in source:
            return api("GET", f"{CORE}/configmaps/{source['configMap']['name']}")["data"]
        if "secret" in source:
            return self.cluster.secret(source["secret"]["secretName"])
        if "serviceAccountToken" in source:
            issued = api("POST", f"{CORE}/serviceaccounts/{self.spec['serviceAccountName']}/token", {"spec": {}})
            return {source["serviceAccountToken"]["path"]: issued["status"]["token"]}
        assert "emptyDir" in source, source
        return {}

    def start(self, container):
        fields = {"metadata.name": self.name, "spec.nodeName": self.spec["nodeName"],
                  "status.hostIP": machine_ip(self.spec["nodeName"])}
        env = {"KUBERNETES_SERVICE_HOST": GATEWAY, "KUBERNETES_SERVICE_PORT": "443"}

        def expand(text):
            return re.sub(r"\$\((\w+)\)", lambda name: env[name[1]], text)

        for each in container["env"]:
            env[each["name"]] = expand(each["value"]) if "value" in each else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
        mounts = [(self.volumes[each["name"]], each["mountPath"], each.get("readOnly", False))
                  for each in container["volumeMounts"]]
        return Container(self.cluster, container["image"].split(":")[0], self.host, self.name, env, mounts,
                         [expand(word) for word in container["command"]],
                         container["securityContext"]["readOnlyRootFilesystem"])
