package barnabas.tools.schemas;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Progress;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The content of a registry, in all contexts and with soft-deleted versions. The REST API has no
/// list of configs or modes, so those of subjects without any version are missing.
///
/// @param configs by scope (see [Setting]), as `GET /config` returns them
/// @param modes by scope
/// @param lastIds the highest id that each context has given out, as far as it is known
record RegistrySnapshot(
    List<SchemaVersion> versions,
    SortedMap<String, ObjectNode> configs,
    SortedMap<String, String> modes,
    SortedMap<String, Integer> lastIds) {

  /// The context whose settings are the defaults of all others. It is not listed.
  private static final String ALL_CONTEXTS = ":.__GLOBAL:";

  RegistrySnapshot(
      List<SchemaVersion> versions,
      SortedMap<String, ObjectNode> configs,
      SortedMap<String, String> modes) {
    this(versions, configs, modes, new TreeMap<>());
  }

  /// Reads version by version, which every registry supports.
  ///
  /// @param otherScopes whose settings are read too
  static RegistrySnapshot of(Registry registry, Collection<String> otherScopes, Terminal terminal) {
    var snapshot = new RegistrySnapshot(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    List<String> subjects = registry.subjects("", true);
    SortedSet<String> scopes = new TreeSet<>(otherScopes);
    scopes.addAll(registry.contexts());
    scopes.add(ALL_CONTEXTS);
    try (Progress progress = terminal.progress()) {
      for (int i = 0; i < subjects.size(); i++) {
        snapshot.versions.addAll(registry.versions(subjects.get(i), true));
        snapshot.readSettings(registry, subjects.get(i));
        scopes.remove(subjects.get(i));
        progress.report(i + 1, "subjects read", (i + 1.0) / subjects.size());
      }
    }
    scopes.forEach(scope -> snapshot.readSettings(registry, scope));
    for (SchemaVersion each : snapshot.versions) {
      String context = SchemaVersion.contextOf(each.subject());
      int lastId = snapshot.lastIds.computeIfAbsent(context, _ -> lastId(registry, each));
      snapshot.lastIds.put(context, Math.max(lastId, each.id()));
    }
    return snapshot;
  }

  /// The default context, and the contexts and subjects that it has anything of.
  SortedSet<String> scopes() {
    SortedSet<String> scopes = new TreeSet<>(configs.keySet());
    scopes.addAll(modes.keySet());
    versions.forEach(each -> scopes.add(each.subject()));
    scopes.addAll(scopes.stream().map(SchemaVersion::contextOf).toList());
    scopes.add(Setting.GLOBAL);
    return scopes;
  }

  /// Such as `5 versions of 2 subjects`.
  static String count(Collection<SchemaVersion> versions) {
    long subjects = versions.stream().map(SchemaVersion::subject).distinct().count();
    return Counts.of(versions.size(), "version") + " of " + Counts.of(subjects, "subject");
  }

  /// A registry reports it only with a schema; 0 if it does not.
  private static int lastId(Registry registry, SchemaVersion any) {
    String path =
        "/schemas/ids/"
            + any.id()
            + "?fetchMaxId=true&subject="
            + RegistryEndpoint.escape(any.subject());
    return registry.optional(path) instanceof ObjectNode found ? found.path("maxId").asInt() : 0;
  }

  private void readSettings(Registry registry, String scope) {
    if (registry.optional(Setting.COMPATIBILITY.path(scope)) instanceof ObjectNode config) {
      configs.put(scope, config);
    }
    String mode = Setting.MODE.own(registry, scope);
    if (mode != null) {
      modes.put(scope, mode);
    }
  }
}
