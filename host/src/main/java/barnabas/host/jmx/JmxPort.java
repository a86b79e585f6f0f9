package barnabas.host.jmx;

import barnabas.host.config.StartRefused;
import barnabas.world.Network;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.RMIServerSocketFactory;
import java.rmi.server.UnicastRemoteObject;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.TabularData;
import javax.management.openmbean.TabularDataSupport;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;
import javax.management.remote.rmi.RMIJRMPServerImpl;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.rmi.ssl.SslRMIClientSocketFactory;
import org.jspecify.annotations.Nullable;

/// A read-only JMX port, configured by the options of the JDK's management agent. That agent is not
/// used: its clients can run code, and its errors end the process.
record JmxPort(Registry registry, RMIConnectorServer connector) implements AutoCloseable {
  private static final Pattern READS =
      Pattern.compile("(get|query|is).*|(add|remove)NotificationListener|hashCode|equals|toString");

  /// The classes of the arguments of reads; nothing else is deserialized.
  private static final String ARGUMENTS =
      "maxdepth=20;maxarray=100000;maxbytes=1000000;java.lang.*;java.util.Vector;java.rmi.MarshalledObject;javax.management.*;javax.management.relation.*;javax.security.auth.Subject;!*";

  /// The registry's filter keeps local processes from replacing the port's entry.
  private static final Map<String, String> RMI_LIMITS =
      Map.of(
          "sun.rmi.registry.registryFilter",
          "!*",
          "sun.rmi.transport.tcp.maxConnectionThreads",
          "64",
          "sun.rmi.transport.tcp.readTimeout",
          "120000");

  static JmxPort open(Network.Address address, JmxOptions options)
      throws StartRefused, IOException, GeneralSecurityException {
    Map<String, Object> environment = environment(options);
    InetAddress host = InetAddress.getByName(address.host());
    boolean tls = options.isOn("ssl", true);
    boolean registryTls = options.isOn("registry.ssl", false);
    RMIServerSocketFactory plain = port -> new LimitedServerSocket(new ServerSocket(port, 0, host));
    RMIServerSocketFactory secure = tls || registryTls ? tlsSockets(host, options) : plain;
    var client = new SslRMIClientSocketFactory();
    int rmiPort =
        options.remote("rmi.port") instanceof String given
            ? Integer.parseInt(given)
            : tls == registryTls ? address.port() : 0;
    if (options.property(JmxOptions.HOSTNAME) instanceof String name) {
      System.setProperty(JmxOptions.HOSTNAME, name);
    } else if (!host.isAnyLocalAddress()) {
      System.getProperties().putIfAbsent(JmxOptions.HOSTNAME, address.host());
    }
    // RMI would force a full collection every hour.
    System.setProperty("sun.rmi.dgc.server.gcInterval", Long.toString(Long.MAX_VALUE - 1));
    RMI_LIMITS.forEach(System::setProperty);
    var server =
        new RMIJRMPServerImpl(rmiPort, tls ? client : null, tls ? secure : plain, environment);
    var connector =
        new RMIConnectorServer(
            new JMXServiceURL("rmi", address.host(), rmiPort), environment, server, readOnly());
    connector.start();
    try {
      Registry registry =
          LocateRegistry.createRegistry(
              address.port(), registryTls ? client : null, registryTls ? secure : plain);
      registry.rebind("jmxrmi", server.toStub());
      return new JmxPort(registry, connector);
    } catch (IOException e) {
      connector.stop();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    connector.stop();
    UnicastRemoteObject.unexportObject(registry, true);
  }

  private static Map<String, Object> environment(JmxOptions options) throws StartRefused {
    if (options.property("com.sun.management.config.file") != null
        || options.remote("ssl.config.file") != null) {
      throw new StartRefused("a config.file is not read; give its options in KAFKA_JMX_OPTS");
    }
    Map<String, Object> environment = new HashMap<>();
    environment.put(
        RMIConnectorServer.CREDENTIALS_FILTER_PATTERN, "maxarray=8;java.lang.String;!*");
    environment.put(RMIConnectorServer.SERIAL_FILTER_PATTERN, ARGUMENTS);
    if (options.isOn("authenticate", true)) {
      if (options.remote("password.file") == null && options.remote("login.config") == null) {
        throw new StartRefused(
            "set com.sun.management.jmxremote.password.file, or authenticate=false");
      }
      if (options.remote("login.config") != null && options.remote("access.file") == null) {
        throw new StartRefused("login.config needs com.sun.management.jmxremote.access.file");
      }
      for (String name : List.of("password.file", "access.file", "login.config")) {
        if (options.remote(name) instanceof String value) {
          environment.put("jmx.remote.x." + name, value);
        }
      }
    }
    return environment;
  }

  private static MBeanServer readOnly() {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (!READS.matcher(method.getName()).matches()) {
            throw new SecurityException("this JMX port is read-only");
          }
          if (method.getName().startsWith("query")
              && arguments[1] != null
              && !(arguments[1] instanceof ObjectName)) {
            throw new SecurityException("this JMX port selects beans only by name");
          }
          try {
            Object result = method.invoke(ManagementFactory.getPlatformMBeanServer(), arguments);
            if (result instanceof AttributeList all) {
              return new AttributeList(
                  all.asList().stream()
                      .map(
                          each ->
                              new Attribute(each.getName(), shown(each.getName(), each.getValue())))
                      .toList());
            }
            return method.getName().equals("getAttribute")
                ? shown((String) arguments[1], result)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return (MBeanServer)
        Proxy.newProxyInstance(
            JmxPort.class.getClassLoader(), new Class<?>[] {MBeanServer.class}, handler);
  }

  /// The command line and the JVM's options may have passwords.
  private static @Nullable Object shown(String attribute, @Nullable Object value) {
    if (attribute.equals("SystemProperties") && value instanceof TabularData table) {
      return new TabularDataSupport(table.getTabularType());
    }
    return attribute.equals("InputArguments") ? new String[0] : value;
  }

  private static RMIServerSocketFactory tlsSockets(InetAddress host, JmxOptions options)
      throws StartRefused, IOException, GeneralSecurityException {
    boolean mutual = options.isOn("ssl.need.client.auth", false);
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store("keyStore", options), password("keyStore", options));
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store(mutual ? "trustStore" : "keyStore", options));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return port -> {
      var socket =
          (SSLServerSocket) context.getServerSocketFactory().createServerSocket(port, 0, host);
      socket.setNeedClientAuth(mutual);
      if (options.remote("ssl.enabled.protocols") instanceof String names) {
        socket.setEnabledProtocols(names.split(",", -1));
      }
      if (options.remote("ssl.enabled.cipher.suites") instanceof String names) {
        socket.setEnabledCipherSuites(names.split(",", -1));
      }
      return new LimitedServerSocket(socket);
    };
  }

  private static KeyStore store(String name, JmxOptions options)
      throws StartRefused, IOException, GeneralSecurityException {
    String file = options.property("javax.net.ssl." + name);
    if (file == null) {
      throw new StartRefused(
          "set javax.net.ssl." + name + ", or com.sun.management.jmxremote.ssl=false");
    }
    return KeyStore.getInstance(new File(file), password(name, options));
  }

  private static char @Nullable [] password(String store, JmxOptions options) {
    String password = options.property("javax.net.ssl." + store + "Password");
    return password == null ? null : password.toCharArray();
  }
}
