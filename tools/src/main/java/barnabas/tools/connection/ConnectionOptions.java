package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.Denial;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.world.Disconnect;
import barnabas.world.InvalidSetting;
import barnabas.world.Invariant;
import barnabas.world.Network;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Connection options that all commands share, and the client settings built from them.
public sealed class ConnectionOptions permits ChangeOptions {

  /// Short, so that the user quickly learns of an unresponsive broker.
  private static final String REACH_MS = "2000";

  /// With TLS or SASL, a new JVM is slow at cryptography, and may have to fetch a token. Long
  /// operations often run unattended, beside a busy broker.
  private static final String SLOW_REACH_MS = "10000";

  /// How long a refused connection is retried, in case the broker is about to start.
  private static final String TRY_AGAIN_MS = "1000";

  /// The option that names brokers.
  public static final String BOOTSTRAP = "--bootstrap-server";

  /// The option that names a file of client properties.
  public static final String CONFIG = "--command-config";

  public static final String CONFIG_VARIABLE = "BARNABAS_COMMAND_CONFIG";

  /// The option that names one of the [Profiles].
  public static final String PROFILE = "--profile";

  private static final String PROFILE_VARIABLE = "BARNABAS_PROFILE";

  public static final String SERVERS = "bootstrap.servers";

  @Option(
      names = {"-b", BOOTSTRAP},
      paramLabel = "HOST:PORT",
      description =
          "A broker to ask, or a comma-separated list (default: BARNABAS_BOOTSTRAP_SERVER from"
              + " the environment, else that of --command-config, else 127.0.0.1:9092).")
  public @Nullable String bootstrap;

  @Option(
      names = CONFIG,
      paramLabel = "FILE",
      description =
          "Kafka's client properties, for TLS and SASL (default: " + CONFIG_VARIABLE + ").")
  public @Nullable String config;

  @Option(
      names = PROFILE,
      paramLabel = "NAME",
      description = "A cluster from './barnabas profiles' (default: " + PROFILE_VARIABLE + ").")
  public @Nullable String profile;

  @Option(
      names = {"-X", "--property"},
      paramLabel = "KEY=VALUE",
      description = "A setting of the client by Kafka's name, such as acks=1. May be repeated.")
  public Map<String, String> properties = new LinkedHashMap<>();

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /// Read once, since it may be a pipe.
  private @Nullable PropertiesFile file;

  /// Whether it is the source of an import, whose options have other names.
  private boolean isSource;

  private boolean defaultsApplied;
  private boolean longRunning;

  /// For the source of an import, to which the environment's settings do not apply.
  public static ConnectionOptions ofSource(String servers, @Nullable String path) {
    var source = new ConnectionOptions();
    source.bootstrap = servers;
    source.config = path;
    source.isSource = true;
    source.defaultsApplied = true;
    return source;
  }

  /// For the same cluster, with no other properties than those of the file at `path`.
  public ConnectionOptions withOnly(String path) {
    var other = new ConnectionOptions();
    other.bootstrap = servers();
    other.config = path;
    return other;
  }

  /// The options that name the cluster, as they were typed; empty if the defaults name it.
  public String asTyped() {
    Invariant.check(!defaultsApplied, "the options must be read before their defaults apply", this);
    return ((bootstrap == null ? "" : " -b " + bootstrap)
            + (config == null ? "" : " " + CONFIG + " " + config)
            + (profile == null ? "" : " " + PROFILE + " " + profile))
        .strip();
  }

  /// Connects to a broker, or fails quickly.
  public BlockingAdmin admin() {
    return connect(false, loop -> reach(loop, List.of()));
  }

  /// For long operations: once connected, it keeps retrying when nodes fail.
  public BlockingAdmin patientAdmin() {
    markLongRunning();
    return connect(true, loop -> reach(loop, List.of()));
  }

  /// Makes all its clients wait longer for a broker's first answer.
  public void markLongRunning() {
    longRunning = true;
  }

  /// Only for probing nodes by address: it does not contact a bootstrap server.
  public BlockingAdmin adminForSingleNodes() {
    return connect(false, _ -> {});
  }

  /// The same with a client id that no setting overrides.
  public BlockingAdmin adminWithClientId(String clientId) {
    ClientSettings settings =
        settings(
            Map.of(),
            all -> {
              all.put("client.id", clientId);
              return ClientSettings.of(all);
            },
            ClientSettings::unknownKeys);
    return new BlockingAdmin(loop(), settings);
  }

  private BlockingAdmin connect(boolean patient, Consumer<ToolLoop> reach) {
    Map<String, String> timeout = patient ? Map.of("default.api.timeout.ms", "120000") : Map.of();
    ClientSettings settings = settings(timeout, ClientSettings::of, ClientSettings::unknownKeys);
    ToolLoop loop = loop();
    try {
      reach.accept(loop);
      return new BlockingAdmin(loop, settings, patient);
    } catch (ToolFailure unreachable) {
      loop.close();
      throw unreachable;
    }
  }

  /// For a mistyped name in a command with a producer or consumer, whose keys `-X` may have.
  public List<String> topicsToSuggest(ToolLoop loop) {
    return MissingTopics.candidates(loop, settings(Map.of(), ClientSettings::of, _ -> List.of()));
  }

  /// A loop for clients that connect as the settings say.
  public ToolLoop loop() {
    return settings(Map.of(), ToolLoop::new, _ -> List.of());
  }

  /// The settings that the user gave by file, options and environment.
  public SortedMap<String, String> given() {
    return given(Map.of());
  }

  /// A profile replaces both variables, which may be those of another cluster.
  private void applyDefaults() {
    if (profile != null && config != null) {
      throw ToolFailure.usage(PROFILE + ", " + CONFIG + ": give one of them");
    }
    String name = profile == null && config == null ? System.getenv(PROFILE_VARIABLE) : profile;
    if (profile != null || (name != null && !name.isEmpty())) {
      config = Profiles.ofUser().existing(String.valueOf(name)).toString();
    } else {
      config = config == null ? System.getenv(CONFIG_VARIABLE) : config;
      bootstrap = bootstrap == null ? System.getenv("BARNABAS_BOOTSTRAP_SERVER") : bootstrap;
    }
    defaultsApplied = true;
  }

  private SortedMap<String, String> given(Map<String, String> ofCommand) {
    if (!defaultsApplied) {
      applyDefaults();
    }
    if (file == null && config != null && !config.isEmpty()) {
      file = PropertiesFile.of(Path.of(config));
      if (command != null) {
        for (String typo : file.typos()) {
          command.commandLine().getErr().println("warning: " + typo);
        }
        command.commandLine().getErr().flush();
      }
    }
    Map<String, String> filed = file == null ? Map.of() : file.settings();
    properties.forEach(Passwords::refuseAsArgument);
    var given = new TreeMap<>(filed);
    given.putAll(ofCommand);
    given.putAll(properties);
    given.put(
        SERVERS, bootstrap == null ? filed.getOrDefault(SERVERS, "127.0.0.1:9092") : bootstrap);
    return given;
  }

  /// A cluster's brokers, beginning with those that the user named.
  public List<Topology.Broker> namedFirst(Topology cluster) {
    List<String> named = List.of(servers().split("\\s*,\\s*"));
    return cluster.brokers().values().stream()
        .sorted(
            Comparator.comparing(
                (Topology.Broker one) -> !named.contains(one.address().toString())))
        .toList();
  }

  private String servers() {
    return given().getOrDefault(SERVERS, "");
  }

  private boolean isSecured() {
    return !given().getOrDefault("security.protocol", "PLAINTEXT").equalsIgnoreCase("PLAINTEXT");
  }

  private String reachMs() {
    return longRunning || isSecured() ? SLOW_REACH_MS : REACH_MS;
  }

  /// Builds client settings. `-X` overrides `ofCommand`, which overrides the file. The file may
  /// have keys for other clients.
  ///
  /// @param parse validates and converts the settings
  /// @param unknown returns the keys that `parse` does not use
  public <S> S settings(
      Map<String, String> ofCommand,
      Function<Map<String, String>, S> parse,
      Function<Map<String, String>, List<String>> unknown) {
    var settings = new TreeMap<String, String>();
    settings.put("client.id", "barnabas-tools");
    settings.put("default.api.timeout.ms", "15000");
    settings.put("request.timeout.ms", "10000");
    settings.put("connection.silence.ms", isSecured() ? SLOW_REACH_MS : "1000");
    if (servers().contains(",")) {
      // Another bootstrap server may answer.
      settings.put("socket.connection.setup.timeout.ms", reachMs());
    }
    settings.putAll(given(ofCommand));
    try {
      // Without a port, the client would take these characters for part of a host name.
      if (!PropertiesFile.remedy(servers()).isEmpty()) {
        throw InvalidSetting.ofValue(SERVERS, ": '" + servers() + "' is not a list of HOST:PORT");
      }
      S parsed = parse.apply(settings);
      List<String> strange =
          unknown.apply(settings).stream()
              .filter(properties::containsKey)
              .filter(key -> !key.equals(RestEndpoint.CLEARTEXT))
              .toList();
      if (!strange.isEmpty()) {
        throw ToolFailure.usage(
            "-X: this client has no setting " + String.join(", ", strange) + advice(strange));
      }
      return parsed;
    } catch (InvalidSetting e) {
      throw ToolFailure.usage(withOrigin(e));
    } catch (IllegalArgumentException e) {
      throw ToolFailure.usage((file == null ? "-X " : file.path() + ": ") + e.getMessage());
    }
  }

  /// The message, with the option or file that gave the setting.
  private String withOrigin(InvalidSetting invalid) {
    String message = invalid.getMessage();
    if (invalid.key().equals(SERVERS) && bootstrap != null) {
      return (isSource ? "--from: " : "-b: ") + message;
    }
    return file == null || properties.containsKey(invalid.key())
        ? "-X " + message
        : file.explain(invalid);
  }

  /// Kafka's console tools use properties for some things that are options here.
  private static String advice(List<String> strange) {
    return switch (strange.getFirst()) {
      case "parse.key", "key.separator" ->
          "; for a key before each value give 'produce' -K SEPARATOR, and 'consume' --format"
              + " '%k:%s\\n'";
      case "null.marker" -> "; 'produce' has --null TEXT for that";
      case "parse.headers", "headers.separator" ->
          "; 'produce' has --fields headers,key,value for that";
      case String key when key.startsWith("print.") ->
          "; choose the output with --format, such as '%T %p %o %h %k: %s\\n', or --json";
      default -> "; check the spelling";
    };
  }

  /// Checks that a broker answers, so that commands fail early and with a clear message. All
  /// addresses are tried at once, since a dead host would use up the timeout.
  ///
  /// @return the first metadata response for these topics, which are not created
  public Topology reach(ToolLoop loop, List<String> topics) {
    Map<String, String> hurried =
        Map.of("default.api.timeout.ms", TRY_AGAIN_MS, "request.timeout.ms", reachMs());
    Map<String, String> settings = settings(hurried, all -> all, _ -> List.of());
    settings.putIfAbsent("socket.connection.setup.timeout.ms", reachMs());
    ClientSettings parsed = settings(settings, ClientSettings::of, _ -> List.of());
    List<Admin> admins = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    return loop.<Topology>await(
        promise -> {
          for (Network.Address address : parsed.bootstrap()) {
            settings.put(SERVERS, address.toString());
            admins.add(new Admin(loop.loop(), loop.connector(), ClientSettings.of(settings)));
          }
          for (Admin admin : admins) {
            admin.describe(
                topics,
                Reply.of(
                    answer -> {
                      promise.complete(answer);
                      admins.forEach(Admin::close);
                    },
                    (code, text) -> {
                      Disconnect.Kind kind = admin.cluster().bootstrapFailure();
                      // That one broker denies access says more than that another is down.
                      if (Denial.is(code) || concernsSecurity(kind)) {
                        failures.addFirst(denied(text));
                      } else {
                        failures.addLast(unreachable(kind, text));
                      }
                      if (failures.size() == admins.size()) {
                        admins.forEach(Admin::close);
                        promise.completeExceptionally(new ToolFailure(failures.getFirst()));
                      }
                    }));
          }
        });
  }

  /// A listener with another protocol may just hang up. And authentication fails, although the
  /// broker answers, while the identity provider is down.
  private static boolean concernsSecurity(Disconnect.Kind kind) {
    return switch (kind) {
      case TLS_FAILED, AUTHENTICATION_FAILED, PROTOCOL_IN_DOUBT -> true;
      case REFUSED, NO_ANSWER, OTHER -> false;
    };
  }

  private String denied(String text) {
    return text
        + (config == null || config.isEmpty()
            ? "; give the client's properties with "
                + (isSource ? "--from-config" : CONFIG)
                + " FILE"
            : "; the settings are in " + config);
  }

  private String unreachable(Disconnect.Kind kind, String text) {
    String fact =
        "no broker answers at " + servers() + " (" + text.replace(servers() + ": ", "") + ")";
    if (isSource) {
      return fact;
    }
    return fact
        + (kind == Disconnect.Kind.NO_ANSWER
            ? "; check the port, and the broker's log: a node serves no clients until it has found its quorum"
            : "; start one with './barnabas start', or name another with -b HOST:PORT; a node of a cluster keeps its port closed until it has its quorum");
  }
}
