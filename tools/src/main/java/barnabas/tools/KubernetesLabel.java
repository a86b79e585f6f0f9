package barnabas.tools;

import barnabas.auth.Secret;
import barnabas.http.RestClient;
import barnabas.security.tls.TlsContext;
import barnabas.tools.output.JsonValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The Helm chart's init container: stores a label of a Kubernetes node, such as its zone, in a
/// file. The downward API has no labels of nodes, and the image has no other HTTPS client.
///
/// Arguments: the API server's host and port, the folder with `token` and `ca.crt`, the node, the
/// label, and the file.
public final class KubernetesLabel {
  private static final int TIMEOUT_MS = 10_000;

  private KubernetesLabel() {}

  public static void main(String[] arguments) {
    String host = arguments[0].contains(":") ? "[" + arguments[0] + "]" : arguments[0];
    String node = arguments[3];
    String label = arguments[4];
    String url = "https://%s:%s/api/v1/nodes/%s".formatted(host, arguments[1], node);
    try {
      String value = get(url, Path.of(arguments[2])).at("metadata").at("labels").at(label).text();
      if (value.isEmpty()) {
        throw new IOException("it has no such label; add it, or set racks.enabled=false");
      }
      Files.writeString(Path.of(arguments[5]), value);
    } catch (IOException e) {
      System.err.printf("barnabas: no rack from the label %s of the node %s: %s%n", label, node, e);
      System.exit(1);
    }
  }

  private static JsonValue get(String url, Path account) throws IOException {
    Map<String, String> trust =
        Map.of("ssl.truststore.location", account.resolve("ca.crt").toString());
    var client =
        new RestClient(
            TlsContext.forClient("Kubernetes", trust),
            Secret.of("Bearer " + Files.readString(account.resolve("token")).strip()),
            Map.of("Accept", "application/json"));
    RestClient.Response response = client.send("GET", url, "", TIMEOUT_MS);
    try (InputStream body = response.body()) {
      if (response.status() != 200) {
        throw new IOException("the API server answered with status " + response.status());
      }
      return JsonValue.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
