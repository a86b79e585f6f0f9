package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A setting of the registry. Its *scope* is a subject, a context such as `:.test:`, or [#GLOBAL].
enum Setting {
  COMPATIBILITY(
      "/config",
      "compatibilityLevel",
      "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE NONE"),
  MODE("/mode", "mode", "READWRITE READONLY READONLY_OVERRIDE IMPORT");

  /// The scope of `/config` and `/mode`: the default context, which older registries apply to all.
  static final String GLOBAL = "";

  private final String resource;
  private final String responseField;
  private final String choices;

  Setting(String resource, String responseField, String choices) {
    this.resource = resource;
    this.responseField = responseField;
    this.choices = choices;
  }

  List<String> choices() {
    return List.of(choices.split(" "));
  }

  /// @throws ToolFailure unless the text is one of the choices, in upper or lower case
  String choice(String typed) {
    String value = typed.toUpperCase(Locale.ROOT).replace('-', '_');
    if (!choices().contains(value)) {
      throw ToolFailure.usage(
          "--set: '%s' is not one of %s".formatted(typed, String.join(", ", choices())));
    }
    return value;
  }

  String path(String scope) {
    return scope.equals(GLOBAL) ? resource : resource + Registry.segment(scope);
  }

  /// The value that is set for exactly this scope, if any.
  @Nullable String own(Registry registry, String scope) {
    JsonNode found = registry.optional(path(scope));
    return found == null ? null : found.path(responseField).textValue();
  }

  /// The value that applies to a scope.
  String effective(Registry registry, String scope) {
    String value =
        registry.get(path(scope) + "?defaultToGlobal=true").path(responseField).textValue();
    return value != null || scope.equals(GLOBAL)
        ? String.valueOf(value)
        : effective(registry, GLOBAL);
  }

  /// @param value null to remove the scope's own
  /// @param force whether mode IMPORT may be set although there are schemas
  void set(Registry registry, String scope, @Nullable String value, boolean force) {
    if (value == null) {
      registry.find("DELETE", path(scope), null);
    } else {
      JsonNode body =
          JsonNodeFactory.instance.objectNode().put(name().toLowerCase(Locale.ROOT), value);
      registry.send("PUT", path(scope) + (force ? "?force=true" : ""), body);
    }
  }

  void print(Registry registry, String scope, Terminal terminal, boolean json) {
    String value = effective(registry, scope);
    boolean inherited = scope.equals(GLOBAL) || own(registry, scope) == null;
    print(scope, value, inherited, terminal, json);
  }

  /// Prints what [#set] would lead to.
  void printChange(
      Registry registry, String scope, @Nullable String value, Terminal terminal, boolean json) {
    String context = SchemaVersion.contextOf(scope);
    String fallback = effective(registry, context.equals(scope) ? GLOBAL : context);
    print(
        scope,
        value == null ? fallback : value,
        value == null || scope.equals(GLOBAL),
        terminal,
        json);
  }

  private void print(
      String scope, String value, boolean inherited, Terminal terminal, boolean json) {
    var table = new Table("SUBJECT", name(), "SOURCE");
    table.add(Table.orNull(scope), value, inherited ? "default" : "this subject");
    if (json) {
      terminal.println(Json.of(table.objects().getFirst()));
    } else {
      table.print(terminal.out());
    }
  }
}
