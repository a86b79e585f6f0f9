package barnabas.chaos.process;

import barnabas.chaos.process.Machines.Machine;
import barnabas.harness.Ports;
import barnabas.security.pki.Authority;
import barnabas.security.pki.KeyFiles;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The key and trust files of a cluster that migrates from one certificate authority to another.
public record Certificates(Path folder, Authority old, Authority renewed) {
  public Certificates(Path folder) {
    this(folder, Authority.create("CN=old"), Authority.create("CN=renewed"));
  }

  public static String subject(Machine node) {
    return "CN=node-" + node.id();
  }

  public List<String> settings(Machine node) {
    return List.of(
        "ssl.keystore.type=PEM",
        "ssl.keystore.location=" + file("key", node),
        "ssl.truststore.type=PEM",
        "ssl.truststore.location=" + file("trust", node));
  }

  public void issue(Machine node, Authority authority) throws IOException {
    String host = node.listeners().clients().getHostString();
    authority.issue(subject(node), host).write(file("key", node));
  }

  public void trust(Machine node, Authority... authorities) throws IOException {
    KeyFiles.writePublic(file("trust", node), pem(authorities));
  }

  /// Whether a node's secured controller listener answers a client that has its certificate from
  /// one authority, and trusts only the renewed one.
  public boolean answers(Machine node, Authority issuer) throws IOException {
    Path key = issuer.issue("CN=visitor").write(folder.resolve("visitor.pem"));
    var ssl =
        Map.of(
            "ssl.keystore.location", key.toString(), "ssl.truststore.certificates", pem(renewed));
    Listeners its = node.listeners();
    return Ports.answers(
        TlsContext.forClient("visitor", ssl).sslContext().getSocketFactory(),
        new InetSocketAddress(its.clients().getAddress(), its.securedController()),
        30_000);
  }

  public static String pem(Authority... authorities) {
    return Stream.of(authorities)
        .map(each -> each.identity().certificatePem())
        .collect(Collectors.joining());
  }

  private Path file(String kind, Machine node) {
    return folder.resolve(kind + "-" + node.id() + ".pem");
  }
}
