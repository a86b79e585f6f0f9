package barnabas.host;

import barnabas.broker.shard.NodeProcess;
import barnabas.host.config.CommandLine;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.Membership;
import barnabas.host.config.QuorumKeys;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.Sizes;
import barnabas.host.config.StartRefused;
import barnabas.host.linux.ProcessAge;
import barnabas.host.logging.LogLayout;
import barnabas.host.logging.Loggers;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.process.PasswordOptions;
import barnabas.process.text.LauncherName;
import barnabas.quorum.NodeFailure;
import barnabas.world.LogLevels;
import barnabas.world.Network;
import java.io.IOException;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The entry point of `./barnabas start`: runs a broker until it is stopped, or checks its
/// settings.
///
/// Exit codes: 0 for a clean stop, removal from the cluster or a passed check; 1 for an invalid
/// setting or an unclean stop; 2 for an invalid command line; 70 for an internal error; 75 if a
/// port, directory or host name is temporarily unavailable.
public final class Main {

  /// How long the process waits at exit for its log to be read.
  private static final long DRAIN_MS_MAX = 2_000;

  /// The same after a fatal error, while the other loops still run.
  private static final long FATAL_DRAIN_MS_MAX = 100;

  /// The start of the line that announces readiness.
  static final String UP = "Barnabas is up";

  /// The start of the announcement's line with the schema registry's URL, and of its last line.
  static final String SCHEMAS_AT = "  schemas     at ";

  static final String CONSOLE_AT = "  console     at ";
  static final String STOP = "  stop        ";

  private static final int BUG_EXIT_CODE = 70;

  /// Whether the process was asked to exit, which overrides a restart in progress.
  private static volatile boolean ending;

  private Main() {}

  public static void main(String[] arguments) {
    PasswordOptions.apply();
    try {
      CommandLine commandLine = CommandLine.parse(Arrays.asList(arguments));
      if (commandLine.help()) {
        System.out.print(LauncherName.in(CommandLine.USAGE));
        return;
      }
      ConfigCatalogue catalogue = ConfigCatalogue.load();
      GivenSettings given = GivenSettings.merged(commandLine, System.getenv(), catalogue);
      commandLine.checkPort(given);
      if (commandLine.check()) {
        check(commandLine.nodes(), commandLine.json(), given, catalogue);
      } else if (commandLine.nodes() > 0) {
        runSeveral(commandLine.nodes(), given, catalogue);
      } else {
        beginLog(given.values());
        run(Arrays.asList(arguments), given, catalogue);
      }
    } catch (StartRefused e) {
      complain(e.getMessage(), DRAIN_MS_MAX);
      System.exit(e.exitCode());
    } catch (RuntimeException | Error bug) {
      // Started loops would keep a useless process alive.
      LoggerFactory.getLogger(Main.class).error("unexpected error during startup", bug);
      failed(NodeFailure.fault("unexpected error during startup: " + bug));
    }
  }

  private static void run(List<String> arguments, GivenSettings given, ConfigCatalogue catalogue)
      throws StartRefused {
    if (QuorumKeys.areGiven(given.values())) {
      forgetNamesSoon();
    }
    var begun = new CompletableFuture<Server>();
    String launcher = System.getProperty("barnabas.launcher");
    NodeProcess process =
        launcher == null
            ? Server.embedded()
            : new LaunchedProcess(launcher, arguments, next -> end(begun.join()::stop, next));
    Server server;
    try {
      server = Server.begin(given, catalogue, process, Main::failed);
    } catch (StartRefused e) {
      throw StartConflictAdvice.explained(e, given, catalogue);
    }
    begun.complete(server);
    Thread stopping = stopAtSignal(server::stop);
    if (System.getenv(LocalClusterProcess.CHILD) != null) {
      LocalClusterProcess.onParentExit(() -> stop(server::stopWithCluster));
    }
    try {
      if (server.awaitService()) {
        sayWhatRuns(server);
        if (Boolean.getBoolean("barnabas.jmx")) {
          server.startJmx();
        }
      }
    } catch (StartRefused e) {
      Runtime.getRuntime().removeShutdownHook(stopping);
      throw e;
    }
  }

  private static void runSeveral(int nodes, GivenSettings given, ConfigCatalogue catalogue)
      throws StartRefused {
    try {
      new LocalCluster(LocalClusterPlan.of(nodes, given, catalogue), System.out).run(catalogue);
    } catch (IOException e) {
      throw new StartRefused(String.valueOf(e.getMessage())).temporary();
    }
  }

  /// A container's name does not resolve until it runs, and its address may change with each start.
  /// The JVM would cache the failure for 10 s and the address for 30 s.
  private static void forgetNamesSoon() {
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    Security.setProperty("networkaddress.cache.ttl", "2");
  }

  /// Uses one exit code for all errors.
  private static void check(int nodes, boolean json, GivenSettings given, ConfigCatalogue catalogue)
      throws StartRefused {
    try {
      if (nodes > 0) {
        new LocalCluster(LocalClusterPlan.of(nodes, given, catalogue), System.out)
            .check(catalogue, json);
      } else {
        StartCheck.run(json, given, catalogue, System.out);
      }
    } catch (StartRefused | IOException e) {
      if (json) {
        System.out.println(StartCheck.refusalAsJson(String.valueOf(e.getMessage())));
      }
      throw new StartRefused(String.valueOf(e.getMessage()));
    }
  }

  /// Invalid values are ignored here, and rejected later by the settings check.
  private static void beginLog(SortedMap<String, String> given) {
    Loggers.OF_PROCESS.writeInBackground();
    try {
      Loggers.OF_PROCESS.begin(
          LogLayout.of(given.getOrDefault("logging.layout", "text")),
          LogLevels.Level.valueOf(
              given.getOrDefault("logging.level", "INFO").toUpperCase(Locale.ROOT)));
    } catch (IllegalArgumentException _) {
      Loggers.OF_PROCESS.begin(LogLayout.TEXT, LogLevels.Level.INFO);
    }
  }

  /// A failed node exits at once: its files are more trustworthy than its memory. A removed node
  /// exits with 0, or a service manager would restart it and it would register again.
  private static void failed(NodeFailure reason) {
    try {
      complain(reason.getMessage(), FATAL_DRAIN_MS_MAX);
    } finally {
      Runtime.getRuntime().halt(reason.kind() == NodeFailure.Kind.UNREGISTERED ? 0 : BUG_EXIT_CODE);
    }
  }

  /// Prints the final message of the process, after everything it has logged.
  private static void complain(String reason, long waitMsMax) {
    Loggers.OF_PROCESS.say(System.err, "barnabas: " + reason + "\n");
    Loggers.OF_PROCESS.drain(waitMsMax);
  }

  private static void say(String line) {
    Loggers.OF_PROCESS.say(System.out, line + "\n");
  }

  /// Handles SIGTERM and Ctrl-C.
  ///
  /// @param stop returns whether the stop was clean
  /// @return the shutdown hook
  static Thread stopAtSignal(BooleanSupplier stop) {
    Thread stopping = Thread.ofPlatform().name("stop").unstarted(() -> stop(stop));
    Runtime.getRuntime().addShutdownHook(stopping);
    return stopping;
  }

  private static void stop(BooleanSupplier stop) {
    ending = true;
    end(stop, () -> {});
  }

  /// The first caller ends the process, or replaces it.
  private static synchronized void end(BooleanSupplier stop, LaunchedProcess.Replacement next) {
    say("stopping");
    boolean clean = stop.getAsBoolean();
    say(clean ? "stopped" : "stopped, not cleanly");
    Loggers.OF_PROCESS.drain(DRAIN_MS_MAX);
    try {
      if (!ending) {
        next.run();
      }
    } catch (IOException e) {
      complain("not restarted: " + e.getMessage(), DRAIN_MS_MAX);
      Runtime.getRuntime().halt(StartRefused.UNAVAILABLE_EXIT_CODE);
    }
    // Not the signal's exit code: this is a normal shutdown.
    Runtime.getRuntime().halt(clean ? 0 : StartRefused.EXIT_CODE);
  }

  private static void sayWhatRuns(Server server) {
    ServerSettings settings = server.settings();
    Membership membership = settings.membership();
    List<String> listeners = new ArrayList<>(server.listeners());
    for (ListenerSetting controller : membership.cluster().controllerListeners()) {
      listeners.add(controller.name() + "://" + controller.bind());
    }
    say(
        UP
            + ProcessAge.description()
            + (membership.isAlone()
                ? ""
                : "\n  is node     " + settings.nodeId() + ", " + membership.roleDescription())
            + "\n  listens at  "
            + String.join(", ", listeners)
            + "\n  keeps data  in "
            + String.join(", ", settings.directories().stream().map(Object::toString).toList())
            + "\n  uses up to  "
            + Sizes.of(settings).description()
            + urlLine(CONSOLE_AT, server.consoleUrl())
            + urlLine(SCHEMAS_AT, server.schemaRegistryUrl())
            + urlLine("  metrics     at ", server.metricsPage())
            + (membership.cluster().broker()
                ? whatToTry(listeners.getFirst(), settings.listeners().getFirst())
                : "")
            + "\n"
            + STOP
            + howToStop());
    String message = System.getenv("BARNABAS_READY_LINE");
    if (message != null) {
      say(message);
    }
  }

  private static String whatToTry(String listener, ListenerSetting setting) {
    String option = bootstrapOption(reachable(listener.substring(listener.indexOf("://") + 3)));
    if (setting.security() != null) {
      // A certificate is for the advertised name.
      int port = ListenerSetting.port(listener.substring(listener.lastIndexOf(':') + 1));
      option =
          bootstrapOption(new Network.Address(setting.advertised().host(), port).toString())
              + " --command-config FILE";
    }
    return LauncherName.in("\n  try         echo hello | ./barnabas produce greetings")
        + option
        + LauncherName.in("\n              ./barnabas consume greetings")
        + option;
  }

  /// The option that the tools need to reach a broker.
  static String bootstrapOption(String address) {
    return address.equals("127.0.0.1:9092") ? "" : " --bootstrap-server " + address;
  }

  /// Services and containers have no keyboard; the launcher says which of the standard streams are
  /// a terminal's.
  static String howToStop() {
    return System.getProperty("barnabas.screens", "").contains("0")
        ? "Ctrl-C"
        : "kill " + ProcessHandle.current().pid();
  }

  private static String urlLine(String label, @Nullable String url) {
    return url == null ? "" : "\n" + label + url;
  }

  /// An address to type on this machine, also for a listener on all of its addresses.
  private static String reachable(String listener) {
    int port = listener.lastIndexOf(':');
    String host = listener.substring(0, port);
    boolean everywhere = host.isEmpty() || host.equals("0.0.0.0") || host.equals("[::]");
    return everywhere ? "127.0.0.1" + listener.substring(port) : listener;
  }
}
