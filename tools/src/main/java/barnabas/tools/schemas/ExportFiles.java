package barnabas.tools.schemas;

import static java.nio.file.StandardOpenOption.CREATE_NEW;

import barnabas.admin.text.SchemaText;
import barnabas.admin.text.ToolFailure;
import barnabas.process.text.Utf8Input;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Writes and reads an export: one JSON file, or a folder with that file and a file for each
/// schema. docs/reference/commands.md describes the format.
final class ExportFiles {
  private static final String INDEX = "registry.json";
  private static final String FORMAT_FIELD = "barnabasExport";
  private static final int FORMAT = 1;

  /// In a folder's index, this field replaces a version's `schema`.
  private static final String FILE_FIELD = "schemaFile";

  private static final int NAME_LETTERS_MAX = 100;

  private ExportFiles() {}

  /// Writes the index last, so that an incomplete export can't be imported.
  static void write(RegistrySnapshot snapshot, Path target) throws IOException {
    boolean isFile = target.toString().endsWith(".json") && !Files.isDirectory(target);
    ObjectNode index = SchemaText.JSON.createObjectNode().put(FORMAT_FIELD, FORMAT);
    snapshot.configs().forEach(index.putObject("configs")::set);
    ObjectNode modes = index.putObject("modes");
    snapshot.modes().forEach((scope, mode) -> modes.put(scope, mode));
    index.set("lastIds", SchemaText.JSON.valueToTree(snapshot.lastIds()));
    ArrayNode versions = index.putArray("versions");
    Map<String, String> folders = new HashMap<>();
    Set<String> taken = new HashSet<>();
    for (SchemaVersion each : snapshot.versions()) {
      ObjectNode entry = each.json().deepCopy();
      if (!isFile) {
        String folder = folders.computeIfAbsent(each.subject(), name -> folderName(name, taken));
        String file = folder + "/" + each.version() + extension(each.type());
        Files.createDirectories(target.resolve(folder));
        Files.writeString(target.resolve(file), each.text(), CREATE_NEW);
        entry.put(FILE_FIELD, file).remove("schema");
      }
      versions.add(entry);
    }
    Path file = isFile ? target : Files.createDirectories(target).resolve(INDEX);
    try (OutputStream out = Files.newOutputStream(file, CREATE_NEW)) {
      SchemaText.INDENTED.writeValue(out, index);
    }
  }

  static RegistrySnapshot read(Path source) throws IOException {
    Path file = Files.isDirectory(source) ? source.resolve(INDEX) : source;
    JsonNode index = index(file);
    var snapshot = new RegistrySnapshot(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    for (Map.Entry<String, JsonNode> each : index.path("configs").properties()) {
      if (!(each.getValue() instanceof ObjectNode config)) {
        throw new ToolFailure(file + ": the config of '" + each.getKey() + "' is not an object");
      }
      snapshot.configs().put(each.getKey(), config);
    }
    index.path("modes").forEachEntry((scope, mode) -> snapshot.modes().put(scope, mode.asText()));
    index
        .path("lastIds")
        .forEachEntry((context, id) -> snapshot.lastIds().put(context, id.asInt()));
    for (JsonNode each : index.path("versions")) {
      if (each instanceof ObjectNode entry && entry.has(FILE_FIELD)) {
        entry.put("schema", SchemaText.read(within(file, entry.remove(FILE_FIELD).asText())));
      }
      if (!each.path("schema").isTextual()
          || each.path("subject").asText().isEmpty()
          || !each.path("version").isInt()
          || !each.path("id").isInt()) {
        throw new ToolFailure(
            "%s: entry %d of versions needs a subject, a version, an id and a schema"
                .formatted(file, snapshot.versions().size() + 1));
      }
      snapshot.versions().add(SchemaVersion.of(each, each.path("deleted").asBoolean()));
    }
    return snapshot;
  }

  private static JsonNode index(Path file) throws IOException {
    try (InputStream in = new Utf8Input(Files.newInputStream(file), true)) {
      JsonNode index = SchemaText.JSON.readTree(in);
      if (index.path(FORMAT_FIELD).asInt() != FORMAT) {
        throw new ToolFailure(
            index.has(FORMAT_FIELD)
                ? file + " was exported by a later release"
                : file + " is not an export; './barnabas schemas register' takes schema files");
      }
      return index;
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      throw new ToolFailure(
          file + (at == null ? "" : ", line " + at.getLineNr()) + ": incomplete or invalid JSON");
    }
  }

  /// An export may come from someone else, and must not get other files sent to the registry.
  private static Path within(Path index, String name) throws IOException {
    Path folder = index.resolveSibling(".").toRealPath();
    try {
      Path file = folder.resolve(name).normalize();
      if (file.startsWith(folder) && file.toRealPath().startsWith(folder)) {
        return file;
      }
    } catch (InvalidPathException e) {
      throw new ToolFailure(index + ": " + e.getMessage());
    }
    throw new ToolFailure(index + ": " + name + " is outside of the export's folder");
  }

  /// A name that is harmless as a path, and unique also where a file system ignores case.
  private static String folderName(String subject, Set<String> taken) {
    String safe = subject.replaceAll("[^A-Za-z0-9._-]|^[.-]|\\.$", "_");
    String base = "subjects/" + safe.substring(0, Math.min(safe.length(), NAME_LETTERS_MAX));
    String name = base;
    for (int number = 2; !taken.add(name.toLowerCase(Locale.ROOT)); number++) {
      name = base + "~" + number;
    }
    return name;
  }

  private static String extension(String type) {
    return switch (type) {
      case "AVRO" -> ".avsc";
      case "PROTOBUF" -> ".proto";
      case "JSON" -> ".json";
      default -> ".txt";
    };
  }
}
