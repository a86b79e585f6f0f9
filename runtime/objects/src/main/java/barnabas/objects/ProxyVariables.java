package barnabas.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Selects a store's proxy by `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, as the command lines of
/// AWS and Azure do. A name in lower case comes first. Immutable.
public final class ProxyVariables extends ProxySelector {
  private static final Pattern PROXY =
      Pattern.compile(
          "(?i)(?:http://)?(?:(?<user>[^:/]*)(?::(?!//)(?<password>.*))?@)?"
              + "(?<host>[\\w.-]+|\\[[0-9a-f:]+])(?::(?<port>\\d{1,5}))?/?");

  private static final Pattern ADDRESS =
      Pattern.compile(
          "((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}|\\[?[0-9a-f]*:[0-9a-f:]*:[0-9a-f:.]*]?");

  /// A machine gets its identity from these addresses, which a proxy would answer with its own.
  private static final String IDENTITY_SERVICES = "169.254.0.0/16,fd00:ec2::/32,";

  private final String https;
  private final String http;
  private final List<String> exceptions;

  private ProxyVariables(String https, String http, String exceptions) {
    this.https = https;
    this.http = http;
    this.exceptions =
        List.of((IDENTITY_SERVICES + exceptions).toLowerCase(Locale.ROOT).split("[,\\s]+"));
  }

  /// Empty if no variable names a proxy, or if Java's system properties do, which are more
  /// specific.
  public static Optional<ProxyVariables> of(Map<String, String> variables) {
    String https = value(variables, "https_proxy");
    String http = value(variables, "http_proxy");
    boolean hasProperty =
        Stream.of("https.proxyHost", "http.proxyHost")
            .anyMatch(name -> !System.getProperty(name, "").isEmpty());
    return hasProperty || (https + http).isEmpty()
        ? Optional.empty()
        : Optional.of(new ProxyVariables(https, http, value(variables, "no_proxy")));
  }

  /// The same, but `HTTP_PROXY` also serves HTTPS if `HTTPS_PROXY` is not set.
  public ProxyVariables withHttpAsDefault() {
    return new ProxyVariables(https.isEmpty() ? http : https, http, String.join(",", exceptions));
  }

  /// @throws IllegalArgumentException if the variable for this address is malformed
  @Override
  public List<Proxy> select(URI target) {
    if (!(proxyOf(target) instanceof Matcher proxy)) {
      return List.of(Proxy.NO_PROXY);
    }
    int port = Integer.parseInt(Objects.requireNonNullElse(proxy.group("port"), "80"));
    return List.of(new Proxy(Proxy.Type.HTTP, new InetSocketAddress(proxy.group("host"), port)));
  }

  /// The user and password in the URL of a target's proxy; null if there are none.
  public @Nullable PasswordAuthentication login(URI target) {
    return proxyOf(target) instanceof Matcher proxy && proxy.group("user") instanceof String user
        ? new PasswordAuthentication(
            decoded(user),
            decoded(Objects.requireNonNullElse(proxy.group("password"), "")).toCharArray())
        : null;
  }

  /// Gives the [#login] only to a proxy. Empty if no proxy has one.
  public Optional<Authenticator> authenticator() {
    var authenticator =
        new Authenticator() {
          @Override
          protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY
                    && getRequestingURL() instanceof URL url
                ? login(URI.create(url.getProtocol() + "://" + url.getAuthority()))
                : null;
          }
        };
    return (https + http).contains("@") ? Optional.of(authenticator) : Optional.empty();
  }

  /// The failed request reports the cause, and there is no other proxy to try.
  @Override
  public void connectFailed(URI target, SocketAddress proxy, IOException cause) {}

  private @Nullable Matcher proxyOf(URI target) {
    boolean isSecure = "https".equalsIgnoreCase(target.getScheme());
    String url = isSecure ? https : http;
    String host = Objects.requireNonNullElse(target.getHost(), "").toLowerCase(Locale.ROOT);
    int port = target.getPort() >= 0 ? target.getPort() : isSecure ? 443 : 80;
    if (url.isEmpty() || exceptions.stream().anyMatch(each -> covers(each, host, port))) {
      return null;
    }
    Matcher proxy = PROXY.matcher(url);
    if (!proxy.matches()) {
      // The value may contain a password.
      throw new IllegalArgumentException(
          "%s must have the form http://[USER:PASSWORD@]HOST:PORT, or NO_PROXY must name %s"
              .formatted(isSecure ? "HTTPS_PROXY" : "HTTP_PROXY", host));
    }
    return proxy;
  }

  /// @param exception `*`, a domain with its subdomains, an address, or a network; the first two
  ///   may have a port
  private static boolean covers(String exception, String host, int port) {
    String name = exception.replaceFirst("^\\*?\\.", "");
    return name.equals("*")
        || Stream.of(host, host + ":" + port)
            .anyMatch(each -> !name.isEmpty() && ("." + each).endsWith("." + name))
        || isInNetwork(host, name.split("/", 2));
  }

  private static boolean isInNetwork(String host, String[] network) {
    // The JDK would look up any other text as a name.
    if (!Stream.of(host, network[0]).allMatch(ADDRESS.asMatchPredicate())) {
      return false;
    }
    try {
      byte[] own = InetAddress.getByName(host).getAddress();
      byte[] first = InetAddress.getByName(network[0]).getAddress();
      int freeBits = network.length < 2 ? 0 : own.length * Byte.SIZE - Integer.parseInt(network[1]);
      return own.length == first.length
          && new BigInteger(1, own).xor(new BigInteger(1, first)).bitLength() <= freeBits;
    } catch (UnknownHostException | NumberFormatException _) {
      // A malformed entry covers nothing, as with other tools.
      return false;
    }
  }

  private static String value(Map<String, String> variables, String name) {
    return variables
        .getOrDefault(name, variables.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
        .strip();
  }

  private static String decoded(String text) {
    return URLDecoder.decode(
        text.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
  }
}
