package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.connect.ConnectorDefaults;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A REST request that changes a connector, or validates its settings.
///
/// @param settings as Connect will store them, with the [ConnectorDefaults]; empty if the request
///   sets none
/// @param creates whether there may be no connector of that name yet
record ConnectorRequest(String name, Map<String, String> settings, boolean creates) {

  /// Connect would store a longer name, and then end at every start, since its assignments have
  /// strings of 32,767 bytes at most. This is short enough for a URL too, without which a connector
  /// can't be removed.
  static final int NAME_LETTERS_MAX = 500;

  /// Connect stores the settings in one record, and its producer sends no larger one.
  private static final int RECORD_BYTES_MAX = 1 << 20;

  /// For the headers of batch and record, and for the keys that Connect adds for each task.
  private static final int OVERHEAD_BYTES = 1_024;

  private static final ObjectMapper JSON = new ObjectMapper();

  /// An HTTP status and its message.
  record Refusal(int status, String message) {}

  /// Null if the request is about no connector.
  ///
  /// @param path its decoded segments
  /// @param stored gives the present settings of a connector; empty if there is none
  static @Nullable ConnectorRequest of(
      String method, List<String> path, byte[] body, Function<String, Map<String, String>> stored)
      throws IOException {
    if (validates(path)) {
      Map<String, String> asked = merged(Map.of(), parse(body));
      String name = asked.getOrDefault("name", "");
      return new ConnectorRequest(
          name, ConnectorDefaults.complete(asked, stored.apply(name)), false);
    }
    if (path.isEmpty() || !path.getFirst().equals("connectors")) {
      return null;
    }
    if (path.size() == 1) {
      JsonNode json = parse(body);
      return new ConnectorRequest(
          json.path("name").asText(""),
          ConnectorDefaults.complete(merged(Map.of(), json.path("config")), Map.of()),
          true);
    }
    String name = path.get(1);
    if (path.size() != 3 || !path.getLast().equals("config")) {
      return new ConnectorRequest(name, Map.of(), false);
    }
    Map<String, String> before = stored.apply(name);
    if (method.equals("PATCH")) {
      JsonNode patch = parse(body);
      // The second merge applies the patch's nulls.
      var patched = merged(ConnectorDefaults.changed(before, merged(Map.of(), patch)), patch);
      return new ConnectorRequest(name, ConnectorDefaults.complete(patched, before), false);
    }
    // Earlier releases let PUT create a connector with an overlong name. It stays changeable.
    boolean exempt = name.length() > NAME_LETTERS_MAX && !before.isEmpty();
    return new ConnectorRequest(
        name, ConnectorDefaults.complete(merged(Map.of(), parse(body)), before), !exempt);
  }

  /// Whether a request with this path only validates settings.
  static boolean validates(List<String> path) {
    return path.size() == 4
        && path.getFirst().equals("connector-plugins")
        && path.getLast().equals("validate");
  }

  /// The request's body, changed so that Connect stores [#settings].
  ///
  /// @param wrapped whether the body has the settings in its field `config`
  /// @param patched the settings that the body changes; empty if it replaces them
  byte[] withDefaults(byte[] body, boolean wrapped, Map<String, String> patched)
      throws IOException {
    JsonNode json = parse(body);
    if (settings.isEmpty()
        || !((wrapped ? json.path("config") : json) instanceof ObjectNode config)) {
      return body;
    }
    Map<String, String> asked = merged(patched, config);
    if (asked.equals(settings)) {
      return body;
    }
    asked.keySet().stream()
        .filter(key -> !settings.containsKey(key))
        .forEach(patched.isEmpty() ? config::remove : config::putNull);
    settings.forEach(
        (key, value) -> {
          if (!value.equals(asked.get(key))) {
            config.put(key, value);
          }
        });
    return JSON.writeValueAsBytes(json);
  }

  /// Null if it may be passed on to Connect.
  @Nullable Refusal refusal() throws IOException {
    if (creates && name.length() > NAME_LETTERS_MAX) {
      return new Refusal(
          400, "a connector's name can have at most " + NAME_LETTERS_MAX + " characters");
    }
    // The name is in the record's key, and among the settings.
    int bytesMax = RECORD_BYTES_MAX - OVERHEAD_BYTES - 2 * name.getBytes(UTF_8).length;
    int bytes = JSON.writeValueAsBytes(settings).length;
    return bytes <= bytesMax
        ? null
        : new Refusal(
            413,
            "the settings have %d bytes as JSON; the limit for this connector is %d"
                .formatted(bytes, bytesMax));
  }

  private static JsonNode parse(byte[] body) throws IOException {
    try {
      return JSON.readTree(body);
    } catch (JacksonException _) {
      // Connect rejects it with its own message.
      return JSON.missingNode();
    }
  }

  /// A null removes a setting (KIP-477).
  private static Map<String, String> merged(Map<String, String> before, JsonNode changes) {
    Map<String, String> settings = new TreeMap<>(before);
    for (Map.Entry<String, JsonNode> change : changes.properties()) {
      if (change.getValue().isNull()) {
        settings.remove(change.getKey());
      } else {
        settings.put(change.getKey(), change.getValue().asText());
      }
    }
    return settings;
  }
}
