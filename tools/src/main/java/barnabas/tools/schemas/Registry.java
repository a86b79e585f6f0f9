package barnabas.tools.schemas;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.NameSuggestion;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.tools.connection.RestEndpoint;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Client for a schema registry that reports each failure as a [ToolFailure]. Thread-safe.
final class Registry {
  static final String LATEST = "latest";

  /// Registries limit the length of a list, by default to 1,000 or more.
  private static final int PAGE_ENTRIES = 1_000;

  private static final Set<Integer> UNSUPPORTED =
      Set.of(HTTP_NOT_FOUND, HTTP_BAD_METHOD, HTTP_NOT_IMPLEMENTED);

  private final RegistryClient client;
  private final String unauthorized;

  /// @param unauthorized the message for status 401
  Registry(RestEndpoint rest, String unauthorized) {
    this.client =
        new RegistryClient(
            new RegistryEndpoint(List.of(rest.url()), rest.socketFactory(), rest::authorization));
    this.unauthorized = unauthorized;
  }

  /// A subject as a segment of a path. An empty one, or `.`, would name the resource above it.
  static String segment(String subject) {
    if (subject.isEmpty()) {
      throw ToolFailure.usage("the subject is empty");
    }
    String escaped = RegistryEndpoint.escape(subject);
    return "/" + (escaped.matches("\\.\\.?") ? escaped.replace(".", "%2E") : escaped);
  }

  static String path(String subject) {
    return "/subjects" + segment(subject);
  }

  /// Whether a registry says that a subject, version or schema does not exist. Status 404 alone may
  /// come from any server.
  static boolean isAbsent(RegistryException e) {
    return e.errorCode() / 100 == HTTP_NOT_FOUND;
  }

  /// For callers that handle [RegistryException] themselves.
  RegistryClient client() {
    return client;
  }

  JsonNode get(String path) {
    return send("GET", path, null);
  }

  JsonNode send(String method, String path, @Nullable JsonNode body) {
    try {
      return client.endpoint().send(method, path, body);
    } catch (RegistryException e) {
      throw failure(e);
    }
  }

  /// Like [#send], but returns null if what the path names does not exist.
  @Nullable JsonNode find(String method, String path, @Nullable JsonNode body) {
    try {
      return client.endpoint().send(method, path, body);
    } catch (RegistryException e) {
      if (isAbsent(e)) {
        return null;
      }
      throw failure(e);
    }
  }

  /// Like [#find] for a version of a subject, but only in the subject's own context.
  ///
  /// @param suffix follows the subject in the path
  @Nullable JsonNode findVersion(
      String method, String subject, String suffix, @Nullable JsonNode body) {
    JsonNode found = find(method, path(subject) + suffix, body);
    try {
      return found == null || client.isFromOtherContext(subject, found) ? null : found;
    } catch (RegistryException e) {
      throw failure(e);
    }
  }

  /// Like [#get], but returns null if it does not exist or this registry lacks the feature.
  @Nullable JsonNode optional(String path) {
    try {
      return client.endpoint().get(path);
    } catch (RegistryException e) {
      if (UNSUPPORTED.contains(e.status())) {
        return null;
      }
      throw failure(e);
    }
  }

  /// The prefixes of all contexts, beginning with the empty one of the default context.
  List<String> contexts() {
    Set<String> prefixes = new TreeSet<>(Set.of(""));
    JsonNode names = optional("/contexts");
    if (names != null) {
      names.forEach(name -> prefixes.add(SchemaVersion.contextOf(":" + name.asText() + ":")));
    }
    return List.copyOf(prefixes);
  }

  /// @param prefix empty for the subjects of all contexts
  /// @param deleted whether to include soft-deleted ones
  List<String> subjects(String prefix, boolean deleted) {
    return list("/subjects?deleted=" + deleted, prefix).stream()
        .map(JsonNode::asText)
        .sorted()
        .toList();
  }

  /// All pages of a list.
  ///
  /// @param path with a query
  /// @param prefix of the subjects; empty for those of all contexts
  Set<JsonNode> list(String path, String prefix) {
    Set<JsonNode> all = new LinkedHashSet<>();
    for (String each : prefix.isEmpty() ? contexts() : List.of(prefix)) {
      String query = each.isEmpty() ? "" : "&subjectPrefix=" + RegistryEndpoint.escape(each);
      Set<JsonNode> entries = new LinkedHashSet<>();
      int offset;
      do {
        offset = entries.size();
        get(path + query + "&limit=" + PAGE_ENTRIES + "&offset=" + offset).forEach(entries::add);
        // A registry without paging repeats its list, which adds nothing.
      } while (entries.size() > offset);
      all.addAll(entries);
    }
    return all;
  }

  /// A subject's version numbers in ascending order; none if it does not exist.
  List<Integer> numbers(String subject, boolean deleted) {
    JsonNode found = find("GET", path(subject) + "/versions?deleted=" + deleted, null);
    return found == null ? List.of() : found.valueStream().map(JsonNode::asInt).sorted().toList();
  }

  /// A subject's versions in ascending order; none if it does not exist.
  List<SchemaVersion> versions(String subject, boolean deleted) {
    Set<Integer> live = new TreeSet<>(numbers(subject, false));
    List<SchemaVersion> versions = new ArrayList<>();
    for (int number : deleted ? numbers(subject, true) : List.copyOf(live)) {
      JsonNode found = get(path(subject) + "/versions/" + number + "?deleted=true");
      versions.add(SchemaVersion.of(found, !live.contains(number)));
    }
    return versions;
  }

  /// @param version [#LATEST], or a number, whose version may be soft-deleted
  SchemaVersion version(String subject, String version) {
    String suffix = "/versions/" + version;
    JsonNode live = findVersion("GET", subject, suffix, null);
    JsonNode found =
        live != null || version.equals(LATEST)
            ? live
            : findVersion("GET", subject, suffix + "?deleted=true", null);
    if (found != null) {
      return SchemaVersion.of(found, live == null);
    }
    List<Integer> numbers = numbers(subject, false);
    throw numbers.isEmpty()
        ? missing(subject)
        : new ToolFailure(
            "%s has no version %s; its latest is %d"
                .formatted(subject, version, numbers.getLast()));
  }

  /// Fetches the version's references, and parses it.
  ParsedSchema parse(SchemaVersion version) {
    try {
      return client.parse(version.json());
    } catch (RegistryException e) {
      throw failure(e);
    } catch (InvalidSchemaException e) {
      throw new ToolFailure(version.key() + ": " + e.getMessage());
    }
  }

  /// The failure for a subject without a live version.
  ToolFailure missing(String subject) {
    if (!numbers(subject, true).isEmpty()) {
      return new ToolFailure(
          subject + " is soft-deleted; './barnabas schemas list --deleted' shows such subjects");
    }
    String question = NameSuggestion.question(subjects("", false), subject);
    return new ToolFailure(
        "there is no subject "
            + subject
            + (question.isEmpty() ? "; './barnabas schemas list' shows them" : question));
  }

  ToolFailure failure(RegistryException e) {
    String code = e.errorCode() == 0 ? "" : " (error " + e.errorCode() + ")";
    return new ToolFailure(e.status() == HTTP_UNAUTHORIZED ? unauthorized : e.getMessage() + code);
  }
}
