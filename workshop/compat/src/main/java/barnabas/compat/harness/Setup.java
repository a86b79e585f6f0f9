package barnabas.compat.harness;

import barnabas.harness.Ports;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The listeners, settings and JVM options that a broker of either kind gets in addition to its
/// defaults and its plaintext listener.
///
/// @param listeners ports on 127.0.0.1, by the listeners' names
/// @param settings lines of `server.properties`
/// @param javaOptions of the broker's JVM
public record Setup(Map<String, Integer> listeners, String settings, List<String> javaOptions) {
  static final Setup NONE = new Setup(Map.of(), "", List.of());

  /// With a free port for each of the listeners.
  public static Setup of(List<String> listeners, String settings, List<String> javaOptions) {
    return new Setup(
        listeners.stream().collect(Collectors.toMap(name -> name, _ -> Ports.free())),
        settings,
        javaOptions);
  }

  public String address(String listener) {
    return "127.0.0.1:" + listeners.get(listener);
  }

  /// The value of the key `listeners`.
  String listenersWith(int plainPort) {
    return listeners.keySet().stream()
        .sorted()
        .map(name -> "," + name + "://" + address(name))
        .collect(Collectors.joining("", "PLAINTEXT://127.0.0.1:" + plainPort, ""));
  }

  boolean listensWith(int plainPort) {
    return Ports.listens(plainPort) && listeners.values().stream().allMatch(Ports::listens);
  }
}
