package barnabas.tools.security;

import barnabas.admin.text.ToolFailure;
import barnabas.security.pki.CertificateRequest;
import barnabas.world.Network;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `barnabas secure` that set the broker's address and data directory.
final class BrokerOptions {

  private static final int PORT_DEFAULT = 9092;
  private static final String LISTENERS = "listeners";
  private static final String DATA = "log.dirs";
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
  private static final List<String> ALL_INTERFACES = List.of("", "0.0.0.0", "::");

  @Option(
      names = "--host",
      paramLabel = "HOST",
      split = ",",
      description =
          "Names or addresses for the certificate; the first is advertised (default: this machine's).")
  List<String> hosts = new ArrayList<>();

  @Option(names = "--port", paramLabel = "PORT", description = "Default: 9092.")
  @Nullable Integer port;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description = "Listen at this address only (default: all addresses).")
  String bind = "";

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      description = "The log directory (default: data in --dir).")
  @Nullable Path data;

  /// All host names and addresses of the broker; the first is advertised.
  List<String> names() throws SocketException {
    var names = new LinkedHashSet<>(hosts);
    if (!ALL_INTERFACES.contains(bind)) {
      names.add(bind);
    }
    if (names.isEmpty()) {
      names.addAll(ownNames(localHost(), ownAddresses()));
    }
    names.addAll(LOOPBACK);
    return List.copyOf(names);
  }

  /// The broker settings for these options.
  Map<String, String> settings(String advertised, Path folder) {
    int number = port == null ? PORT_DEFAULT : port;
    if (number < 1 || number > 0xffff) {
      throw ToolFailure.usage("--port: give 1 to 65535");
    }
    if (ALL_INTERFACES.contains(advertised) || advertised.contains("*")) {
      throw ToolFailure.usage("--host: no client can connect to '" + advertised + "'");
    }
    String records = absolute(data == null ? folder.resolve("data") : data);
    if (records.contains(",")) {
      throw ToolFailure.usage("--data: log.dirs can't name a folder with a comma: " + records);
    }
    return Map.of(
        LISTENERS,
        listener(bind, number),
        SecureSetup.ADVERTISED,
        listener(advertised, number),
        DATA,
        records);
  }

  /// The key of a broker setting that contradicts these options, or null.
  @Nullable String contradicted(Map<String, String> settings) {
    String listeners = settings.getOrDefault(LISTENERS, "") + ",";
    if (port != null && !listeners.contains(":" + port + ",")
        || !bind.isEmpty() && !hasHost(listeners, bind)) {
      return LISTENERS;
    }
    if (!hosts.isEmpty()
        && !hasHost(settings.getOrDefault(SecureSetup.ADVERTISED, ""), hosts.getFirst())) {
      return SecureSetup.ADVERTISED;
    }
    return data == null || absolute(data).equals(settings.get(DATA)) ? null : DATA;
  }

  private static boolean hasHost(String listeners, String host) {
    return listeners.contains("//" + host + ":") || listeners.contains("//[" + host + "]:");
  }

  private static String listener(String host, int port) {
    return SecureSetup.LISTENER + new Network.Address(host, port);
  }

  private static String absolute(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  /// A host name that resolves only to loopback, as installers write it to `/etc/hosts`, is often
  /// unknown to other machines. In that case the addresses come first.
  ///
  /// @param named this machine's name with its address; null if it can't resolve that
  static List<String> ownNames(@Nullable InetAddress named, List<String> addresses) {
    var names = new ArrayList<>(addresses);
    if (named != null && CertificateRequest.isHost(named.getHostName())) {
      names.add(named.isLoopbackAddress() ? names.size() : 0, named.getHostName());
    }
    return names;
  }

  private static @Nullable InetAddress localHost() {
    try {
      return InetAddress.getLocalHost();
    } catch (UnknownHostException _) {
      return null;
    }
  }

  /// IPv4 only, since many IPv6 addresses are temporary. The oldest interface comes first, since
  /// those of containers and tunnels are created later.
  private static List<String> ownAddresses() throws SocketException {
    List<NetworkInterface> running = new ArrayList<>();
    for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
      if (one.isUp()) {
        running.add(one);
      }
    }
    return running.stream()
        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
        .flatMap(NetworkInterface::inetAddresses)
        .filter(
            one ->
                one instanceof Inet4Address
                    && !one.isLoopbackAddress()
                    && !one.isLinkLocalAddress())
        .map(InetAddress::getHostAddress)
        .toList();
  }
}
