package barnabas.host.connect;

import barnabas.broker.Node;
import barnabas.host.child.Child;
import barnabas.host.child.ChildProcess;
import barnabas.host.config.ListenerSetting;
import barnabas.process.JavaCommands;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.process.Parent;
import barnabas.world.Loop;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Starts the plugin installer and the Connect worker as child JVMs. Owned by the supervisor's
/// loop.
final class JavaPrograms implements Programs {
  private static final List<String> INSTALLER_FLAGS =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m");

  private final Path jars;
  private final ConnectConfig plans;
  private final Node node;
  private final Loop loop;
  private @Nullable RestProxy rest;
  private volatile @Nullable ListenerSetting endpoint;
  private Map<String, String> login = Map.of();

  /// @param jars has the folders `installer`, `worker` and `plugins`
  JavaPrograms(Path jars, ConnectConfig plans, Node node, Loop loop) {
    this.jars = jars;
    this.plans = plans;
    this.node = node;
    this.loop = loop;
  }

  @Override
  public Child installer(List<String> plugins, Map<String, String> inUse, Child.Listener listener)
      throws IOException {
    List<Message> orders = orders(inUse);
    orders.add(Message.of(Kind.OPTION, Parent.RUNTIME, jars.resolve("worker").toString()));
    plans.repositories().forEach(each -> orders.add(Message.of(Kind.REPOSITORY, each)));
    plugins.forEach(each -> orders.add(Message.of(Kind.INSTALL, each)));
    return ChildProcess.start(command("installer", INSTALLER_FLAGS), orders, loop, listener);
  }

  @Override
  public Child worker(Map<String, String> folders, Child.Listener listener) throws IOException {
    login = plans.login();
    SortedMap<String, String> settings = plans.worker();
    if (rest == null) {
      ListenerSetting planned = plans.rest();
      rest = RestProxy.open(planned, node);
      endpoint = planned;
    }
    // Other workers forward to this address, and it is this worker's id.
    URI url = URI.create(rest.url());
    settings.put("rest.advertised.listener", url.getScheme());
    settings.putIfAbsent("rest.advertised.host.name", url.getHost());
    settings.putIfAbsent("rest.advertised.port", Integer.toString(url.getPort()));
    List<Message> orders = orders(folders);
    orders.add(Message.of(Kind.OPTION, Parent.RUNTIME, jars.resolve("plugins").toString()));
    orders.add(Message.of(Kind.OPTION, Parent.TOKEN, rest.token()));
    settings.forEach((key, value) -> orders.add(Message.of(Kind.SETTING, key, value)));
    List<String> flags = JavaCommands.lasting(plans.jvmOptions());
    return ChildProcess.start(command("worker", flags), orders, loop, listener);
  }

  @Override
  public boolean hasNewLogin() {
    Map<String, String> now = plans.login();
    return !now.isEmpty() && !now.equals(login);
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

  /// The URL for a client of one of the broker's listeners. Callable on any thread.
  String urlFor(String listener, String url) {
    ListenerSetting open = endpoint;
    return open == null ? url : open.addressFor(listener, url);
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
    return JavaCommands.command(
        flags, jars.resolve(program) + "/*", "barnabas.connect." + program + ".Main");
  }
}
