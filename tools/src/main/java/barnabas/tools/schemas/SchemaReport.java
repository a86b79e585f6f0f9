package barnabas.tools.schemas;

import barnabas.admin.text.SchemaText;
import barnabas.admin.text.ToolFailure;
import barnabas.connect.PrintableText;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.schemas.format.SchemaReference;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Prints subjects, schemas, and the differences between two schemas.
record SchemaReport(Registry registry, Terminal terminal, boolean json) {
  private static final int CONTEXT_LINES = 3;

  /// One of the two schemas that are compared.
  private record Side(String name, List<String> lines) {}

  /// The latest version of each subject.
  void listSubjects(String prefix, boolean deleted) {
    SortedMap<String, SchemaVersion> latest = new TreeMap<>();
    for (boolean includesDeleted : deleted ? List.of(false, true) : List.of(false)) {
      for (JsonNode each :
          registry.list("/schemas?latestOnly=true&deleted=" + includesDeleted, prefix)) {
        SchemaVersion version = SchemaVersion.of(each.deepCopy(), includesDeleted);
        latest.putIfAbsent(version.subject(), version);
      }
    }
    table(List.copyOf(latest.values())).print(terminal.out(), json, "there are no subjects");
  }

  void listVersions(String subject, boolean deleted) {
    List<SchemaVersion> versions = registry.versions(subject, deleted);
    if (versions.isEmpty()) {
      throw registry.missing(subject);
    }
    table(versions).print(terminal.out(), json);
  }

  void show(String subject, String version, boolean schemaOnly) {
    SchemaVersion found = registry.version(subject, version);
    print(found, table(List.of(found)), schemaOnly);
  }

  /// @param id a number or a GUID
  /// @param subject selects the context
  void showId(String id, @Nullable String subject, boolean schemaOnly) {
    boolean numeric = !id.contains("-");
    String path = (numeric ? "/schemas/ids/" : "/schemas/guids/") + id;
    String query = subject == null ? "" : "?subject=" + RegistryEndpoint.escape(subject);
    JsonNode response = registry.find("GET", path + query, null);
    if (response == null) {
      throw new ToolFailure("there is no schema with the id " + id);
    }
    SchemaVersion found = SchemaVersion.of(response, false);
    // These describe a version, and a schema may be that of several.
    found.json().remove(List.of("subject", "version", "ts", "deleted"));
    var users = new Table("SUBJECT", "VERSION", "ID", "TYPE");
    JsonNode versions = numeric ? registry.find("GET", path + "/versions" + query, null) : null;
    if (versions != null) {
      found.json().put("id", Integer.parseInt(id)).set("versions", versions);
      for (JsonNode each : versions) {
        users.add(each.path("subject").asText(), each.path("version").asInt(), id, found.type());
      }
    }
    if (users.isEmpty()) {
      users.add(null, null, id, found.type());
    }
    print(found, users, schemaOnly);
  }

  /// @param from null for the version before the latest
  void diff(String subject, @Nullable String from, String to) {
    SchemaVersion after = registry.version(subject, to);
    List<Integer> numbers = from == null ? registry.numbers(subject, false) : List.of();
    if (from == null && numbers.size() < 2) {
      throw new ToolFailure(subject + " has only one version; --file FILE compares it with a file");
    }
    String before = from == null ? String.valueOf(numbers.get(numbers.size() - 2)) : from;
    print(side(registry.version(subject, before)), side(after));
  }

  void diff(String subject, String from, SchemaFile file) {
    Side before = side(registry.version(subject, from));
    var registration = new Registration(registry, subject, file, false);
    List<String> references = new ArrayList<>();
    for (SchemaFile.Import each : file.imports()) {
      SchemaVersion known = registration.lookUp(each);
      references.add(
          reference(
              each.name(),
              known == null ? each.file().path() + ", not registered" : known.key().toString()));
    }
    String type = file.parsed().type().name();
    print(before, side(file.path().toString(), references, type, file.parsed().canonicalText()));
  }

  private Side side(SchemaVersion version) {
    List<String> references = new ArrayList<>();
    for (SchemaReference each : version.references()) {
      var target = new SchemaVersion.Key(each.subject(), each.version());
      references.add(reference(each.name(), target.toString()));
    }
    String text = registry.parse(version).canonicalText();
    return side(version.key().toString(), references, version.type(), text);
  }

  private static Side side(String name, List<String> references, String type, String text) {
    List<String> lines = new ArrayList<>(references.stream().sorted().toList());
    lines.addAll(SchemaText.readable(type, text).lines().toList());
    return new Side(name, lines);
  }

  private static String reference(String name, String target) {
    return "reference " + name + ": " + target;
  }

  private void print(Side from, Side to) {
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff(
            from.name(),
            to.name(),
            from.lines(),
            DiffUtils.diff(from.lines(), to.lines()),
            CONTEXT_LINES);
    if (json) {
      Map<String, Object> object = new LinkedHashMap<>();
      object.put("from", from.name());
      object.put("to", to.name());
      object.put("diff", lines);
      terminal.println(Json.of(object));
    } else if (lines.isEmpty()) {
      terminal.println(from.name() + " and " + to.name() + " are the same");
    } else {
      lines.forEach(terminal::println);
    }
  }

  private void print(SchemaVersion schema, Table heading, boolean schemaOnly) {
    if (json) {
      terminal.println(schema.json().toString());
      return;
    }
    if (!schemaOnly) {
      heading.print(terminal.out());
      var references = new Table("REFERENCE", "SUBJECT", "VERSION");
      schema.references().forEach(one -> references.add(one.name(), one.subject(), one.version()));
      references.printSection(terminal.out());
      terminal.out().println();
    }
    String text = SchemaText.readable(schema.type(), schema.text()).replace("\r\n", "\n");
    terminal.out().print(PrintableText.lines(text) + "\n");
  }

  private Table table(List<SchemaVersion> versions) {
    var whole = new Table("SUBJECT", "VERSION", "ID", "TYPE", "DELETED");
    var brief = new Table("SUBJECT", "VERSION", "ID", "TYPE");
    for (SchemaVersion each : versions) {
      whole.add(each.subject(), each.version(), each.id(), each.type(), each.deleted());
      brief.add(each.subject(), each.version(), each.id(), each.type());
    }
    return json || versions.stream().anyMatch(SchemaVersion::deleted) ? whole : brief;
  }
}
