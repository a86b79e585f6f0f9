package barnabas.schemas.rest;

import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.Subject;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An authenticated request.
///
/// @param pathContext null unless the path begins with `/contexts/NAME`
/// @param variables the path's variable segments, decoded
/// @param body empty for a request without one
record Call(
    Caller caller,
    @Nullable String pathContext,
    List<String> variables,
    Map<String, List<String>> query,
    ObjectNode body) {
  private static final int NAME_LENGTH_MAX = 1_000;
  private static final String ALL_CONTEXTS = ":*:";

  /// The subject in the path.
  Subject subject() {
    Subject subject = scope();
    if (subject.isContext() || subject.context().equals(Subject.GLOBAL.context())) {
      throw RegistryError.INVALID_SUBJECT.refusal("The subject '%s' is not valid.", subject);
    }
    return subject;
  }

  /// The subject or the context in the path; without one, the request's context.
  Subject scope() {
    Subject scope = Subject.parse(variables.isEmpty() ? "" : variables.getFirst(), context());
    String text = scope.toString();
    if (text.length() > NAME_LENGTH_MAX
        || text.chars().anyMatch(Character::isISOControl)
        || scope.context().contains(":")) {
      throw RegistryError.INVALID_SUBJECT.refusal(
          "A subject has at most %d characters, and no control characters.", NAME_LENGTH_MAX);
    }
    return scope;
  }

  /// Whether the path names the context of its subject, which may be the default one.
  boolean namesContext() {
    return pathContext != null || variables.getFirst().startsWith(":.");
  }

  /// The parameter `subject`, which selects the context of an id.
  Subject subjectParameter() {
    return Subject.parse(text("subject"), context());
  }

  /// The filter of the parameter `subjectPrefix`.
  Predicate<Subject> subjectPrefix() {
    boolean unset = query.get("subjectPrefix") == null && pathContext == null;
    String text = unset ? ALL_CONTEXTS : text("subjectPrefix");
    if (text.startsWith(ALL_CONTEXTS)) {
      return subject -> subject.name().startsWith(text.substring(ALL_CONTEXTS.length()));
    }
    Subject prefix = Subject.parse(text, context());
    return subject ->
        subject.context().equals(prefix.context()) && subject.name().startsWith(prefix.name());
  }

  /// Empty if the parameter is missing.
  String text(String parameter) {
    return values(parameter).isEmpty() ? "" : values(parameter).getFirst();
  }

  List<String> values(String parameter) {
    return query.getOrDefault(parameter, List.of());
  }

  boolean flag(String parameter) {
    return Boolean.parseBoolean(text(parameter));
  }

  /// Applies the parameters `offset` and `limit`.
  <T> Iterator<T> page(Stream<T> all) {
    long limit = number("limit");
    return all.skip(Math.max(0, number("offset")))
        .limit(limit < 0 ? Long.MAX_VALUE : limit)
        .iterator();
  }

  /// The context of unqualified subjects.
  private String context() {
    return pathContext == null ? Subject.DEFAULT_CONTEXT : pathContext;
  }

  private long number(String parameter) {
    try {
      return text(parameter).isEmpty() ? -1 : Long.parseLong(text(parameter));
    } catch (NumberFormatException _) {
      throw RegistryError.BAD_REQUEST.refusal("The parameter %s must be a number.", parameter);
    }
  }
}
