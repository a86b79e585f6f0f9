package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.state.RegistryWriter;
import barnabas.schemas.registry.Settings;
import barnabas.schemas.store.Mode;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaContent;
import barnabas.schemas.store.Subject;
import barnabas.schemas.store.VersionKey;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds versions of another registry to a cluster's, by the rules of `schemas import`. The
/// versions, configs and modes that the cluster has stay as they are.
public record RegistryMerge(ConnectionOptions connecting, RegistryOptions where, Terminal terminal)
    implements RegistryWriter {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Override
  public @Nullable String whyAbsent() {
    try {
      var _ = where.connect(connecting);
      return null;
    } catch (ToolFailure absent) {
      return absent.getMessage();
    }
  }

  @Override
  public List<String> conflicts(
      RegistryState source, Collection<VersionKey> keys, RegistryState target) {
    List<SchemaVersion> present =
        target.versions().all().stream()
            .map(each -> SchemaVersion.of(reparsed(each.toJson()), each.deleted()))
            .toList();
    var here = new RegistrySnapshot(present, new TreeMap<>(), new TreeMap<>());
    return new ImportPlan(wanted(source, keys, target), here).conflicts();
  }

  @Override
  public List<String> add(RegistryState source, Collection<VersionKey> keys, RegistryState target) {
    return write(where.connect(connecting), wanted(source, keys, target));
  }

  private List<String> write(Registry registry, RegistrySnapshot wanted) {
    RegistrySnapshot here = RegistrySnapshot.of(registry, wanted.scopes(), terminal);
    var plan = new ImportPlan(wanted, here);
    if (plan.conflicts().isEmpty()) {
      new ImportRun(registry, here.modes(), terminal).merge(plan, wanted);
    }
    return plan.conflicts();
  }

  @Override
  public void reserve(int id) {
    var wanted = new RegistrySnapshot(List.of(), new TreeMap<>(), new TreeMap<>());
    wanted.lastIds().put("", id);
    var _ = write(where.connect(connecting), wanted);
  }

  @Override
  public int register(Subject subject, SchemaContent content) {
    JsonNode schema = reparsed(content.writeTo(JSON.createObjectNode(), subject.context()));
    return where
        .connect(connecting)
        .send("POST", Registry.path(subject.toString()) + "/versions", schema)
        .path("id")
        .asInt();
  }

  private static RegistrySnapshot wanted(
      RegistryState source, Collection<VersionKey> keys, RegistryState target) {
    var wanted = new RegistrySnapshot(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    Set<VersionKey> seen = new HashSet<>();
    for (var left = new ArrayDeque<>(keys); !left.isEmpty(); ) {
      VersionKey key = left.remove();
      var version = source.versions().find(key);
      if (version == null || !seen.add(key)) {
        continue;
      }
      boolean deleted = Objects.requireNonNullElse(target.versions().find(key), version).deleted();
      wanted.versions().add(SchemaVersion.of(reparsed(version.toJson()), deleted));
      version
          .content()
          .references()
          .forEach(each -> left.add(new VersionKey(Subject.parse(each.subject()), each.version())));
      if (isNew(key.subject(), source, target)) {
        addSettings(key.subject(), source, target, wanted);
      }
    }
    Set<Subject> subjects = seen.stream().map(VersionKey::subject).collect(Collectors.toSet());
    source
        .configs()
        .forEach(
            (alias, config) -> {
              if (subjects.contains(Subject.parse(config.path("alias").asText(), alias.context()))
                  && isNew(alias, RegistryState.EMPTY, target)) {
                wanted.configs().put(alias.toString(), config);
              }
            });
    return wanted;
  }

  /// After an interruption, a new subject may have versions and the config of the source.
  private static boolean isNew(Subject subject, RegistryState source, RegistryState target) {
    return (!target.configs().containsKey(subject) || hasCopiedConfig(subject, source, target))
        && !target.modes().containsKey(subject)
        && target
            .versions()
            .of(subject)
            .allMatch(
                each ->
                    RegistryWriter.wasInterrupted(target)
                        && RegistryWriter.hasId(source, each.key(), each.id()));
  }

  private static boolean hasCopiedConfig(
      Subject subject, RegistryState source, RegistryState target) {
    return target.versions().of(subject).findAny().isPresent()
        && new Settings(target)
            .effectiveConfig(subject)
            .properties()
            .containsAll(new Settings(source).effectiveConfig(subject).properties());
  }

  /// Inherited configs become the subject's own, unless the target has the same defaults.
  private static void addSettings(
      Subject subject, RegistryState source, RegistryState target, RegistrySnapshot wanted) {
    ObjectNode config = new Settings(source).effectiveConfig(subject);
    config.properties().removeAll(new Settings(target).effectiveConfig(subject).properties());
    if (source.configs().get(subject) instanceof ObjectNode own) {
      config.setAll(own);
    }
    if (!config.isEmpty()) {
      wanted.configs().put(subject.toString(), config);
    }
    if (source.modes().get(subject) instanceof Mode mode) {
      wanted.modes().put(subject.toString(), mode.name());
    }
  }

  /// The registry's trees have references as objects, not as nodes.
  private static JsonNode reparsed(ObjectNode json) {
    return JSON.valueToTree(json);
  }
}
