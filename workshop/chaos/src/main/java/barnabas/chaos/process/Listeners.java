package barnabas.chaos.process;

import barnabas.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/// The listener addresses of one node. Only client traffic goes through the recording proxy.
///
/// @param tap the advertised address for clients
public record Listeners(
    InetSocketAddress clients,
    String tap,
    int brokers,
    int controller,
    int securedBrokers,
    int securedController) {
  public static final String PROTOCOLS =
      "listener.security.protocol.map=CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT";

  static Listeners onLoopback(int id, RecordingProxy wiretap) throws IOException {
    InetAddress host = Ports.hostOf(id);
    var clients = new InetSocketAddress(host, Ports.free(host));
    return new Listeners(
        clients,
        wiretap.tap(clients),
        Ports.free(host),
        Ports.free(host),
        Ports.free(host),
        Ports.free(host));
  }

  /// In the node's own network namespace.
  static Listeners routed(int id, RecordingProxy wiretap) throws IOException {
    var clients = new InetSocketAddress(Router.address(id), 9092);
    return new Listeners(clients, wiretap.tap(clients), 9094, 9093, 9096, 9095);
  }

  public String controllerAddress() {
    return address(controller);
  }

  List<String> settingsAlone() {
    return List.of(
        "listeners=PLAINTEXT://" + address(clients.getPort()),
        "advertised.listeners=PLAINTEXT://" + tap);
  }

  List<String> settings(boolean votes) {
    String inner = ",BROKERS://" + address(brokers);
    return List.of(
        "process.roles=" + (votes ? "broker,controller" : "broker"),
        "listeners=CLIENTS://"
            + address(clients.getPort())
            + inner
            + (votes ? ",CONTROLLER://" + controllerAddress() : ""),
        "advertised.listeners=CLIENTS://" + tap + inner,
        "inter.broker.listener.name=BROKERS",
        "allow.insecure.public.listener=true",
        "controller.listener.names=CONTROLLER",
        PROTOCOLS);
  }

  public String address(int port) {
    return clients.getHostString() + ":" + port;
  }
}
