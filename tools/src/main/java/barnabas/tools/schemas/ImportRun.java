package barnabas.tools.schemas;

import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Writes an [ImportPlan] to a registry. Meanwhile whole contexts are in mode IMPORT, so that no
/// other client gets an id that is still to come. Owned by the command's thread.
final class ImportRun {
  private static final String IMPORT = "IMPORT";
  private static final String READWRITE = "READWRITE";
  private static final String INTERRUPTED =
      "the registry stays in mode IMPORT, in which clients can't register. The same"
          + " command continues, and './barnabas schemas mode --set READWRITE' gives up";

  private final Registry registry;
  private final Terminal terminal;
  private final Map<String, String> modesBefore;
  private final Map<String, @Nullable String> modes;

  /// @param modesBefore the target's modes by scope
  ImportRun(Registry registry, Map<String, String> modesBefore, Terminal terminal) {
    this.registry = registry;
    this.terminal = terminal;
    this.modesBefore = modesBefore;
    this.modes = new HashMap<>(modesBefore);
  }

  /// Ends with the source's modes or, after a failure, with the earlier ones.
  void run(ImportPlan plan, RegistrySnapshot source) {
    run(plan, source, false);
  }

  /// Stays in mode IMPORT after a failure that may leave new subjects without their settings. Only
  /// that mode tells the next merge that the subjects are not the target's own.
  void merge(ImportPlan plan, RegistrySnapshot source) {
    run(plan, source, !plan.configs().isEmpty() || !source.modes().isEmpty());
  }

  private void run(ImportPlan plan, RegistrySnapshot source, boolean keepsImportMode) {
    SortedSet<String> scopes = scopesToOpen(plan);
    try (var _ = new ShutdownHook(() -> terminal.message("schemas: " + INTERRUPTED))) {
      scopes.forEach(scope -> setMode(scope, IMPORT));
      write(plan);
      // A context comes after its subjects, since its mode may forbid their changes.
      source.scopes().reversed().forEach(scope -> setMode(scope, finalMode(scope, source)));
    } catch (ToolFailure failure) {
      if (keepsImportMode && IMPORT.equals(modes.get(Setting.GLOBAL))) {
        throw new ToolFailure(failure.getMessage() + "; " + INTERRUPTED);
      }
      throw new ToolFailure(
          failure.getMessage() + restore(scopes) + "; the same command continues the import");
    }
  }

  /// The scopes whose modes decide about the plan's changes.
  private SortedSet<String> scopesToOpen(ImportPlan plan) {
    List<String> changed = new ArrayList<>(plan.configs().keySet());
    plan.additions().forEach(each -> changed.add(each.subject()));
    plan.deletions().forEach(each -> changed.add(each.subject()));
    plan.placeholders().forEach(each -> changed.add(each.subject()));
    SortedSet<String> scopes = new TreeSet<>();
    for (String scope : changed) {
      scopes.add(Setting.GLOBAL);
      scopes.add(SchemaVersion.contextOf(scope));
      if (modesBefore.containsKey(scope)) {
        scopes.add(scope);
      }
    }
    return scopes;
  }

  /// Configs come last, since their defaults would change the schemas.
  private void write(ImportPlan plan) {
    List<SchemaVersion> additions = plan.additions();
    try (Progress progress = terminal.progress()) {
      for (int i = 0; i < additions.size(); i++) {
        add(additions.get(i));
        progress.report(i + 1, "versions imported", (i + 1.0) / additions.size());
      }
    }
    plan.deletions().forEach(each -> send(each, "DELETE", "/versions/" + each.version(), null));
    for (SchemaVersion each : plan.placeholders()) {
      if (!each.deleted()) {
        add(each);
        send(each, "DELETE", "", null);
      }
      send(each, "DELETE", "?permanent=true", null);
    }
    plan.configs().forEach(this::setConfig);
  }

  private void add(SchemaVersion version) {
    send(
        version,
        "POST",
        "/versions",
        version.json().deepCopy().remove(List.of("subject", "deleted")));
  }

  private void send(SchemaVersion version, String method, String path, @Nullable JsonNode body) {
    try {
      registry.send(method, Registry.path(version.subject()) + path, body);
    } catch (ToolFailure refused) {
      throw new ToolFailure(version.key() + ": " + refused.getMessage());
    }
  }

  /// The level has another name in a request than in a response.
  private void setConfig(String scope, ObjectNode config) {
    ObjectNode body = config.deepCopy();
    JsonNode level = body.remove("compatibilityLevel");
    if (level != null) {
      body.set("compatibility", level);
    }
    registry.send("PUT", Setting.COMPATIBILITY.path(scope), body);
  }

  /// Mode IMPORT in the target is taken for the rest of an interrupted import.
  private @Nullable String finalMode(String scope, RegistrySnapshot source) {
    String mode = source.modes().get(scope);
    if (mode == null && !IMPORT.equals(modesBefore.get(scope))) {
      mode = modesBefore.get(scope);
    }
    return mode == null && scope.equals(Setting.GLOBAL) ? READWRITE : mode;
  }

  /// @return an addition to the failure's message
  private String restore(SortedSet<String> scopes) {
    try {
      scopes.reversed().forEach(scope -> setMode(scope, modesBefore.get(scope)));
      return "";
    } catch (ToolFailure failure) {
      return "; the registry may still be in mode IMPORT (" + failure.getMessage() + ")";
    }
  }

  private void setMode(String scope, @Nullable String mode) {
    if (!Objects.equals(modes.get(scope), mode)) {
      Setting.MODE.set(registry, scope, mode, true);
      modes.put(scope, mode);
    }
  }
}
