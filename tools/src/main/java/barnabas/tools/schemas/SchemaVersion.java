package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.SchemaReference;
import barnabas.schemas.format.SchemaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A version of a subject as the REST API returns it, including fields that are unknown here.
record SchemaVersion(ObjectNode json) {
  private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");
  private static final String DEFAULT_CONTEXT = ":.:";

  /// Identifies a version.
  record Key(String subject, int version) {
    @Override
    public String toString() {
      return subject + " version " + version;
    }
  }

  /// Fills in the fields that a registry may omit.
  static SchemaVersion of(JsonNode response, boolean deleted) {
    if (!(response instanceof ObjectNode json) || !json.path("schema").isTextual()) {
      throw new ToolFailure("the registry's response has no schema");
    }
    json.put("schemaType", json.path("schemaType").asText(SchemaType.AVRO.name()));
    return new SchemaVersion(json.put("deleted", deleted));
  }

  /// The prefix of a subject that names its context, such as `:.test:`; empty for the default.
  static String contextOf(String subject) {
    Matcher context = CONTEXT.matcher(subject);
    return context.lookingAt() && !subject.startsWith(DEFAULT_CONTEXT) ? context.group() : "";
  }

  Key key() {
    return new Key(subject(), version());
  }

  String subject() {
    return json.path("subject").asText();
  }

  int version() {
    return json.path("version").asInt();
  }

  int id() {
    return json.path("id").asInt();
  }

  String type() {
    return json.path("schemaType").asText();
  }

  String text() {
    return json.path("schema").asText();
  }

  /// Whether it is soft-deleted.
  boolean deleted() {
    return json.path("deleted").asBoolean();
  }

  /// Its references, whose subjects are named as in the list of subjects.
  List<SchemaReference> references() {
    try {
      return SchemaReference.listOf(json.path("references")).stream()
          .map(each -> new SchemaReference(each.name(), qualified(each.subject()), each.version()))
          .toList();
    } catch (InvalidSchemaException e) {
      throw new ToolFailure(key() + ": " + e.getMessage());
    }
  }

  private String qualified(String referred) {
    if (referred.startsWith(DEFAULT_CONTEXT)) {
      return referred.substring(DEFAULT_CONTEXT.length());
    }
    return contextOf(referred).isEmpty() ? contextOf(subject()) + referred : referred;
  }
}
