package barnabas.schemas.registry;

import barnabas.schemas.format.CompatibilityLevel;
import barnabas.schemas.store.Change;
import barnabas.schemas.store.Event;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.Mode;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.Subject;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// The configs and modes of subjects and contexts. A subject inherits from its context, and a
/// context from [Subject#GLOBAL].
public record Settings(RegistryState state) {
  private static final String LEVEL = "compatibilityLevel";
  private static final String ALIAS = "alias";

  /// A new tree with each field from the nearest config that has it.
  public ObjectNode effectiveConfig(Subject subject) {
    ObjectNode config = Json.object().put(LEVEL, CompatibilityLevel.BACKWARD.name());
    for (Subject scope : scopes(subject).reversed()) {
      config.remove(ALIAS);
      copyFields(state.configs().getOrDefault(scope, Json.object()), config);
    }
    return config;
  }

  public ObjectNode ownConfig(Subject subject) {
    ObjectNode config = state.configs().get(subject);
    if (config == null) {
      throw RegistryError.CONFIG_NOT_FOUND.refusal(
          "Subject '%s' does not have subject-level compatibility configured", subject);
    }
    return config;
  }

  public CompatibilityLevel level(Subject subject) {
    return parseLevel(effectiveConfig(subject).path(LEVEL).asText());
  }

  /// The subject that a name stands for: its alias if it has one.
  public Subject resolveAlias(Subject subject) {
    JsonNode config = state.configs().get(subject);
    String alias = config == null ? "" : config.path(ALIAS).asText("");
    Subject target = Subject.parse(alias, subject.context());
    return target.isContext() ? subject : target;
  }

  /// The aliases of each subject that has some, in the order of their names.
  public Map<Subject, List<Subject>> aliases() {
    return state.configs().keySet().stream()
        .filter(each -> !each.isContext() && !resolveAlias(each).equals(each))
        .sorted()
        .collect(Collectors.groupingBy(this::resolveAlias));
  }

  /// Sets the fields that a request has, and keeps the others. A request with only nulls clears
  /// those fields.
  public Change<ObjectNode> updateConfig(Subject subject, ObjectNode request) {
    requireWritable(subject);
    ObjectNode update = copyFields(request, Json.object()).without("subject");
    if (!request.isEmpty() && request.valueStream().allMatch(JsonNode::isNull)) {
      return clearFields(subject, request);
    }
    JsonNode level = Objects.requireNonNullElse(update.remove("compatibility"), update.path(LEVEL));
    if (!level.isMissingNode() || update.isEmpty()) {
      update.put(LEVEL, parseLevel(level.asText()).name());
    }
    ObjectNode config = state.configs().getOrDefault(subject, Json.object()).deepCopy();
    config.setAll(update);
    if (update.has(LEVEL)) {
      update.set("compatibility", update.remove(LEVEL));
    }
    return new Change<>(List.of(new Event.ConfigSet(subject, config)), update);
  }

  /// Answers with the config that was in force.
  public Change<ObjectNode> deleteConfig(Subject subject) {
    requireWritable(subject);
    requireOwn(subject, state.configs().containsKey(subject));
    return new Change<>(List.of(new Event.ConfigSet(subject, null)), effectiveConfig(subject));
  }

  public Mode effectiveMode(Subject subject) {
    List<Mode> modes =
        scopes(subject).stream().map(state.modes()::get).filter(Objects::nonNull).toList();
    if (modes.contains(Mode.READONLY_OVERRIDE)) {
      return Mode.READONLY_OVERRIDE;
    }
    return modes.isEmpty() ? Mode.READWRITE : modes.getFirst();
  }

  public Mode ownMode(Subject subject) {
    Mode mode = state.modes().get(subject);
    if (mode == null) {
      throw RegistryError.MODE_NOT_FOUND.refusal(
          "Subject '%s' does not have subject-level mode configured", subject);
    }
    return mode;
  }

  public static Mode parseMode(String name) {
    try {
      return Mode.valueOf(name.strip().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw RegistryError.INVALID_MODE.refusal(
          "Invalid mode. Valid values are %s.", Arrays.toString(Mode.values()));
    }
  }

  /// @param force whether an import may begin although there are schemas
  public Change<Mode> updateMode(Subject subject, Mode mode, boolean force) {
    boolean begins = mode == Mode.IMPORT && effectiveMode(subject) != Mode.IMPORT;
    if (begins && !force && state.versions().of(subject).anyMatch(each -> !each.deleted())) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          "Cannot import since found existing subjects; force=true allows it.");
    }
    return new Change<>(List.of(new Event.ModeSet(subject, mode)), mode);
  }

  /// Answers with the mode that was in force.
  ///
  /// @param others subjects whose modes are deleted with it
  public Change<Mode> deleteMode(Subject subject, List<Subject> others) {
    requireOwn(subject, state.modes().containsKey(subject));
    List<Event> events = new ArrayList<>(List.of(new Event.ModeSet(subject, null)));
    others.forEach(each -> events.add(new Event.ModeSet(each, null)));
    return new Change<>(events, effectiveMode(subject));
  }

  /// Like [#deleteMode], but the subject need not have one.
  public Change<Mode> clearMode(Subject subject) {
    return state.modes().containsKey(subject)
        ? deleteMode(subject, List.of())
        : Change.none(effectiveMode(subject));
  }

  /// The subjects of a context that have a mode of their own; none if the scope is a subject.
  public List<Subject> subjectsWithMode(Subject scope) {
    return state.modes().keySet().stream()
        .filter(each -> !each.isContext() && each.wholeContext().equals(scope))
        .sorted()
        .toList();
  }

  /// The events that remove a subject's own config and mode.
  List<Event> removal(Subject subject) {
    List<Event> events = new ArrayList<>();
    if (state.configs().containsKey(subject)) {
      events.add(new Event.ConfigSet(subject, null));
    }
    if (state.modes().containsKey(subject)) {
      events.add(new Event.ModeSet(subject, null));
    }
    return events;
  }

  void requireWritable(Subject subject) {
    Mode mode = effectiveMode(subject);
    if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          "%s is in read-only mode", subject.isContext() ? "The registry" : "Subject " + subject);
    }
  }

  private Change<ObjectNode> clearFields(Subject subject, ObjectNode request) {
    ObjectNode config =
        copyFields(state.configs().getOrDefault(subject, Json.object()), Json.object());
    request.forEachEntry((name, _) -> config.remove(name.equals("compatibility") ? LEVEL : name));
    return new Change<>(
        List.of(new Event.ConfigSet(subject, config.isEmpty() ? null : config)), request);
  }

  private static void requireOwn(Subject subject, boolean isSet) {
    if (!isSet && !subject.isContext()) {
      throw Lookup.noSubject(subject);
    }
  }

  /// Nearest first.
  private static List<Subject> scopes(Subject subject) {
    return subject.isContext()
        ? List.of(subject, Subject.GLOBAL)
        : List.of(subject, subject.wholeContext(), Subject.GLOBAL);
  }

  /// Clients send null for the fields that they don't set.
  private static ObjectNode copyFields(ObjectNode from, ObjectNode to) {
    from.forEachEntry(
        (name, value) -> {
          if (!value.isNull()) {
            to.set(name, value.deepCopy());
          }
        });
    return to;
  }

  private static CompatibilityLevel parseLevel(String name) {
    return CompatibilityLevel.named(name)
        .orElseThrow(
            () ->
                RegistryError.INVALID_COMPATIBILITY_LEVEL.refusal(
                    "Invalid compatibility level. Valid values are %s.",
                    List.of(CompatibilityLevel.values())));
  }
}
