package barnabas.host.jmx;

import barnabas.host.config.StartRefused;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Starts Prometheus' JMX exporter from its agent jar. It instruments no classes, so it needs no
/// `-javaagent`, which would disable the start-up cache and open a port before any check.
final class ExporterAgent {
  /// `JAR=[HOST:]PORT:FILE`.
  private static final Pattern OPTION = Pattern.compile("[^=]+=(?:\\[(.+)]:|([^:]+):)?(\\d+):(.+)");

  private static final long TRIAL_SECONDS_MAX = 60;

  private static final String NO_DESKTOP =
      ". A broker-only package lacks java.beans, which the agent needs: use the full package, or JMX_PORT and a separate exporter";

  private ExporterAgent() {}

  /// @param option what follows `-javaagent:`
  /// @return where it listens
  static Network.Address start(String option, JmxOptions options)
      throws StartRefused, IOException, ReflectiveOperationException, InterruptedException {
    var jar = new File(option.split("=", 2)[0]);
    String main = mainClass(jar);
    Matcher parts = OPTION.matcher(option);
    if (!main.startsWith("io.prometheus.jmx.") || !parts.matches()) {
      throw new StartRefused(
          "only Prometheus' exporter with [HOST:]PORT:FILE is taken from Kafka's variables; other agents belong in BARNABAS_OPTS");
    }
    String host = parts.group(parts.group(1) == null ? 2 : 1);
    Network.Address address = options.permitted("the JMX exporter", host, parts.group(3), false);
    String arguments = address + ":" + parts.group(4);
    // On another port, so that no scrape reaches the trial and finds no broker there.
    tryInChild("-javaagent:" + jar + "=" + withFreePort(address.host()) + ":" + parts.group(4));
    HostNetwork.checkFree(address);
    // The broker has other versions of the exporter's libraries.
    var loader =
        new URLClassLoader(new URL[] {jar.toURI().toURL()}, ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    loader
        .loadClass(main)
        .getMethod("premain", String.class, Instrumentation.class)
        .invoke(null, arguments, null);
    return address;
  }

  /// The host stays, since the exporter may refuse it.
  private static Network.Address withFreePort(String host) throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getAllByName(host)[0])) {
      return new Network.Address(host, socket.getLocalPort());
    }
  }

  private static String mainClass(File jar) throws IOException {
    try (var file = new JarFile(jar)) {
      var manifest = file.getManifest();
      return manifest == null
          ? ""
          : Objects.toString(manifest.getMainAttributes().getValue("Premain-Class"), "");
    }
  }

  /// The exporter ends its process if its port is taken or its file is invalid.
  private static void tryInChild(String option)
      throws StartRefused, IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder =
        new ProcessBuilder(
            java,
            "-Xmx32m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:-CreateCoredumpOnCrash",
            option,
            "-version");
    builder
        .environment()
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    Process trial = builder.redirectErrorStream(true).start();
    try (var output = trial.inputReader()) {
      if (!trial.waitFor(TRIAL_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new StartRefused("it did not start in " + TRIAL_SECONDS_MAX + " s");
      }
      if (trial.exitValue() != 0) {
        List<String> lines =
            output
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                .limit(3)
                .toList();
        throw new StartRefused(
            String.join(" ", lines)
                + (ModuleLayer.boot().findModule("java.desktop").isPresent() ? "" : NO_DESKTOP));
      }
    } finally {
      trial.destroyForcibly();
    }
  }
}
