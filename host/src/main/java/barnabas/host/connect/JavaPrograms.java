package barnabas.host.connect;

import barnabas.broker.Node;
import barnabas.connect.Message;
import barnabas.connect.Message.Kind;
import barnabas.connect.Parent;
import barnabas.world.Loop;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Starts installer and worker with the broker's own Java. Owned by the supervisor's loop.
final class JavaPrograms implements Programs {
  private static final List<String> FLAGS =
      List.of(
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "-Xlog:disable",
          "-Xlog:all=error:stderr",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Djava.awt.headless=true");

  private static final List<String> INSTALLER_FLAGS =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m");

  /// Later options of the operator replace these. The optimizing compiler waits longer than usual:
  /// during a start it would take one core of two.
  private static final List<String> WORKER_FLAGS =
      List.of(
          "-Xmx512m",
          "-XX:MaxMetaspaceSize=512m",
          "-XX:MaxDirectMemorySize=256m",
          "-XX:InitialRAMPercentage=0",
          "-XX:NewSize=32m",
          "-XX:TrimNativeHeapInterval=60000",
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01");

  /// The broker's system properties that say how to reach and trust others, and where the codecs'
  /// native parts are. Passwords stay off the command line.
  private static final String INHERITED =
      "(?!.*Password$)((https?|socks)\\.?(non)?[pP]roxy|javax\\.net\\.ssl\\.|java\\.net\\.prefer"
          + "|java\\.security\\.(krb5|properties)|java\\.io\\.tmpdir|user\\.timezone"
          + "|java\\.library\\.path|org\\.xerial\\.snappy\\.|ZstdNativePath).*";

  private final Path jars;
  private final Plans plans;
  private final Node node;
  private final Loop loop;
  private @Nullable RestFront rest;

  /// @param jars has the folders `installer` and `worker`
  JavaPrograms(Path jars, Plans plans, Node node, Loop loop) {
    this.jars = jars;
    this.plans = plans;
    this.node = node;
    this.loop = loop;
  }

  @Override
  public Child installer(List<String> plugins, Map<String, String> inUse, Listener listener)
      throws IOException {
    List<Message> orders = orders(inUse);
    orders.add(Message.of(Kind.OPTION, Parent.RUNTIME, jars.resolve("worker").toString()));
    plans.repositories().forEach(each -> orders.add(Message.of(Kind.REPOSITORY, each)));
    plugins.forEach(each -> orders.add(Message.of(Kind.INSTALL, each)));
    return ChildProcess.start(command("installer", INSTALLER_FLAGS), orders, loop, listener);
  }

  @Override
  public Child worker(Map<String, String> folders, Listener listener) throws IOException {
    SortedMap<String, String> settings = plans.worker();
    if (rest == null) {
      rest = RestFront.open(plans.rest(), node);
    }
    // Other workers forward to this address, and it is this worker's id.
    URI url = URI.create(rest.url());
    settings.put("rest.advertised.listener", url.getScheme());
    settings.putIfAbsent("rest.advertised.host.name", url.getHost());
    settings.putIfAbsent("rest.advertised.port", Integer.toString(url.getPort()));
    List<Message> orders = orders(folders);
    orders.add(Message.of(Kind.OPTION, Parent.TOKEN, rest.token()));
    settings.forEach((key, value) -> orders.add(Message.of(Kind.SETTING, key, value)));
    List<String> flags = new ArrayList<>(WORKER_FLAGS);
    flags.addAll(plans.jvmOptions());
    if (flags.stream().noneMatch(flag -> flag.matches("-XX:\\+Use\\w+GC"))) {
      flags.add("-XX:+UseSerialGC");
    }
    return ChildProcess.start(command("worker", flags), orders, loop, listener);
  }

  @Override
  public void route(int port) {
    if (rest != null) {
      rest.route(port);
    }
  }

  @Override
  public String url() {
    return rest == null ? "" : rest.url();
  }

  @Override
  public void closeRest() {
    if (rest != null) {
      rest.close();
      rest = null;
    }
  }

  private List<Message> orders(Map<String, String> folders) throws IOException {
    List<Message> orders = new ArrayList<>();
    orders.add(Message.of(Kind.OPTION, Parent.DIRECTORY, plans.directory().toString()));
    folders.forEach((plugin, folder) -> orders.add(Message.of(Kind.USE, plugin, folder)));
    return orders;
  }

  private List<String> command(String program, List<String> flags) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    for (String name : new TreeSet<>(System.getProperties().stringPropertyNames())) {
      if (name.matches(INHERITED)) {
        command.add("-D" + name + "=" + System.getProperty(name));
      }
    }
    command.addAll(flags);
    command.addAll(List.of("-cp", jars.resolve(program) + "/*"));
    command.add("barnabas.connect." + program + ".Main");
    return command;
  }
}
