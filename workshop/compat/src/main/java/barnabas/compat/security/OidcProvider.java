package barnabas.compat.security;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Suites;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The OpenID provider `oidc-provider` in a separate process. Its only client is `alice`.
final class OidcProvider {
  static final String AUDIENCE = "urn:kafka";
  static final String CLIENT_SECRET = "client-secret";

  private static final Path FOLDER = Suites.CLIENTS.resolve("oidc");
  private static final Pattern TOKEN = Pattern.compile("\"access_token\":\"([^\"]+)\"");

  private final int port = Ports.free();
  private Node process;

  OidcProvider() throws IOException {
    Suites.packages(FOLDER, "oidc-provider").prepare();
    process = launch();
  }

  String issuer() {
    return "http://127.0.0.1:" + port;
  }

  String keysUrl() {
    return issuer() + "/jwks";
  }

  String tokenUrl() {
    return issuer() + "/token";
  }

  String token(String audience) throws IOException, InterruptedException {
    String client = Base64.getEncoder().encodeToString(JavaCluster.bytes("alice:" + CLIENT_SECRET));
    var request =
        HttpRequest.newBuilder(URI.create(tokenUrl()))
            .header("Authorization", "Basic " + client)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .timeout(JavaCluster.DEADLINE)
            .POST(BodyPublishers.ofString("grant_type=client_credentials&resource=" + audience));
    try (var http = HttpClient.newHttpClient()) {
      String answer = http.send(request.build(), BodyHandlers.ofString()).body();
      Matcher token = TOKEN.matcher(answer);
      Scenarios.check(token.find(), "no token in " + answer);
      return token.group(1);
    }
  }

  /// Starts it again, with a new key in place of the old one.
  void changeKey() throws IOException {
    stop();
    process = launch();
  }

  void stop() {
    process.kill();
  }

  private Node launch() throws IOException {
    String program = FOLDER.resolve("provider.mjs").toString();
    return Node.serve(List.of("node", program, "" + port, AUDIENCE, CLIENT_SECRET), port);
  }
}
