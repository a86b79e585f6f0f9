package barnabas.host.config;

import barnabas.process.text.LauncherName;
import barnabas.process.text.SecretKeys;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parsed arguments of `start`.
///
/// @param file a properties file
/// @param overrides settings that take precedence over all others
/// @param nodes how many to run as a local cluster; 0 for one node in this process
/// @param hasPort whether `--port` was given; its value is among the overrides
/// @param check whether to print the effective settings instead of starting
public record CommandLine(
    @Nullable Path file,
    Map<String, String> overrides,
    int nodes,
    boolean hasPort,
    boolean check,
    boolean json,
    boolean help) {

  /// Kafka's legacy key, which applies if no listeners are set.
  private static final String PORT_KEY = "port";

  public static final String USAGE =
      """
      Usage: ./barnabas start [--check] [--nodes N] [--port PORT] [server.properties]
                              [--override key=value]...

      Runs a broker. Settings are Kafka's own. They are taken from the file, then from environment
      variables such as KAFKA_LOG_DIRS (for log.dirs), then from --override; the last one wins.

        --check   print the effective settings and their sources, or what is wrong (exit
                  code 1); start nothing and write nothing
        --json    with --check: as a JSON object for each node
        --nodes   run a cluster of N processes on this machine, for experiments: on the ports from
                  9092 on, with its data in ./barnabas-cluster
        --port    the port for clients, in place of 9092; not together with listeners

        ./barnabas start
        ./barnabas start --port 9192
        ./barnabas start --nodes 3
        ./barnabas start server.properties
        ./barnabas start --check server.properties
        ./barnabas start --override listeners=PLAINTEXT://127.0.0.1:9192 --override log.dirs=/tmp/b
      """;

  public static CommandLine parse(List<String> arguments) throws StartRefused {
    requireUtf8(arguments);
    Path file = null;
    int nodes = 0;
    boolean hasPort = false;
    boolean check = false;
    boolean json = false;
    boolean help = false;
    Map<String, String> overrides = new TreeMap<>();
    var left = new ArrayList<>(arguments);
    Collections.reverse(left);
    while (!left.isEmpty()) {
      int index = arguments.size() - left.size();
      String argument = left.removeLast();
      if (argument.equals("--help") || argument.equals("-h")) {
        help = true;
      } else if (argument.equals("--check") || argument.equals("--dry-run")) {
        check = true;
      } else if (argument.equals("--json")) {
        json = true;
      } else if (argument.equals("--nodes") || argument.startsWith("--nodes=")) {
        nodes = nodes(value(argument, left));
      } else if (argument.equals("--port") || argument.startsWith("--port=")) {
        overrides.put(PORT_KEY, port(value(argument, left)));
        hasPort = true;
      } else if (argument.equals("--override")) {
        if (left.isEmpty()) {
          throw usage("--override needs key=value");
        }
        override(left.removeLast(), overrides);
      } else if (argument.startsWith("--override=")) {
        override(argument.substring("--override=".length()), overrides);
      } else if (argument.startsWith("-")) {
        throw usage("there is no option " + shown(arguments, index));
      } else if (followsSecret(arguments, index)
          && (file != null || !Files.exists(path(argument)))) {
        throw usage(
            "argument "
                + (index + 1)
                + " is neither an option nor the properties file; quote values that contain"
                + " spaces");
      } else if (file == null) {
        file = path(argument);
      } else {
        throw usage(
            "only one properties file can be given, not "
                + file
                + " and "
                + shown(arguments, index));
      }
    }
    if (json && !check && !help) {
      throw usage("--json needs --check");
    }
    return new CommandLine(file, overrides, nodes, hasPort, check, json, help);
  }

  /// @throws StartRefused if other settings would leave `--port` without effect
  public void checkPort(GivenSettings given) throws StartRefused {
    String key = listenersKey(given);
    if (hasPort && key != null) {
      throw usage(
          given.about(key, key + " is set, so --port has no effect; change the port there"));
    }
  }

  /// The key that decides the ports for clients; null if none is set.
  public static @Nullable String listenersKey(GivenSettings given) {
    return Stream.of(Listeners.BOUND, Listeners.ADVERTISED)
        .filter(key -> !given.values().getOrDefault(key, "").isEmpty())
        .findFirst()
        .orElse(null);
  }

  private static void requireUtf8(List<String> arguments) throws StartRefused {
    for (int i = 0; i < arguments.size(); i++) {
      // Java replaces bytes that are not UTF-8 by this character.
      if (arguments.get(i).indexOf('\uFFFD') >= 0) {
        throw usage("the argument '" + shown(arguments, i) + "' is not in UTF-8");
      }
    }
  }

  /// An option's value: after its `=`, or else the next argument. Empty if there is none.
  private static String value(String option, List<String> left) {
    int equals = option.indexOf('=');
    return equals >= 0 ? option.substring(equals + 1) : left.isEmpty() ? "" : left.removeLast();
  }

  private static String port(String text) throws StartRefused {
    if (ListenerSetting.port(text) < 0) {
      throw usage("--port needs a number from 0 to 65535");
    }
    return text;
  }

  /// An argument for a message, without any part that may be a secret.
  private static String shown(List<String> arguments, int index) {
    if (followsSecret(arguments, index)) {
      return "[hidden]";
    }
    String argument = arguments.get(index);
    Matcher key = SecretKeys.WORD.matcher(argument);
    return key.find() && key.end() < argument.length()
        ? argument.substring(0, key.end()) + "…"
        : argument;
  }

  /// The shell splits an unquoted secret that contains spaces into several arguments.
  private static boolean followsSecret(List<String> arguments, int index) {
    for (String earlier : arguments.subList(0, index)) {
      if (SecretKeys.WORD.matcher(earlier).region(0, earlier.lastIndexOf('=') + 1).find()) {
        return true;
      }
    }
    return false;
  }

  private static int nodes(String text) throws StartRefused {
    if (!text.matches("[1-" + LocalNodes.COUNT_MAX + "]")) {
      throw usage("--nodes needs a number from 1 to " + LocalNodes.COUNT_MAX);
    }
    return Integer.parseInt(text);
  }

  private static Path path(String argument) throws StartRefused {
    try {
      return Path.of(argument);
    } catch (InvalidPathException e) {
      throw new StartRefused(
          "cannot represent the file name %s (%s); use a UTF-8 locale, such as LC_ALL=C.UTF-8"
              .formatted(argument, e.getReason()));
    }
  }

  private static void override(String pair, Map<String, String> overrides) throws StartRefused {
    int equals = pair.indexOf('=');
    if (equals < 1) {
      throw usage("--override needs key=value, with = between them");
    }
    overrides.put(pair.substring(0, equals).strip(), pair.substring(equals + 1).strip());
  }

  private static StartRefused usage(String line) {
    return new StartRefused(
        line + LauncherName.in(" (see ./barnabas start --help)"), StartRefused.USAGE_EXIT_CODE);
  }
}
