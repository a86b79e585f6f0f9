package barnabas.tools.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.SchemaText;
import barnabas.admin.text.ToolFailure;
import barnabas.schemas.Schemas;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.JsonText;
import barnabas.schemas.format.SchemaReference;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.protobuf.ProtobufSchema;
import barnabas.tools.output.JsonValue;
import barnabas.tools.schemas.SchemaFile.Import;
import barnabas.tools.schemas.SchemaFolders.Document;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a schema file and the files that it refers to, and parses them all. It opens no URL. Owned
/// by the reading thread.
///
/// | format | a reference is | its subject |
/// |---|---|---|
/// | Avro | a named type that the file does not define | the type's full name |
/// | Protobuf | an import | the import's path |
/// | JSON Schema | a `$ref` to a relative path, or to the `$id` of a file | the file's path |
final class SchemaFiles {
  private static final Pattern URL = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*:|//");
  private static final String ADVICE = "beside it or under --import-path";

  private final SchemaType type;
  private final List<Path> importPaths;

  /// The import paths, and then the first file's folder.
  private final List<Path> roots;

  private final SchemaFolders folders;
  private final Map<Path, SchemaFile> finished = new HashMap<>();

  /// The files whose imports are being read, each imported by the one before it.
  private final SequencedMap<Path, Path> open = new LinkedHashMap<>();

  private SchemaFiles(SchemaType type, Path first, List<Path> importPaths) {
    this.type = type;
    this.importPaths = importPaths;
    this.roots = Stream.concat(importPaths.stream(), Stream.of(folderOf(first))).toList();
    this.folders = new SchemaFolders(importPaths);
  }

  /// @throws ToolFailure that names the file, if one is missing or invalid
  static SchemaFile read(Path file, List<Path> importPaths) {
    for (Path folder : importPaths) {
      if (!Files.isDirectory(folder)) {
        throw new ToolFailure("--import-path: there is no folder " + folder);
      }
    }
    String text = SchemaText.read(file);
    return new SchemaFiles(typeOf(file, text), file, importPaths).parse(file, text);
  }

  private static SchemaType typeOf(Path file, String text) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "avsc" -> SchemaType.AVRO;
      case "proto" -> SchemaType.PROTOBUF;
      case "json" -> AvroNames.isAvro(json(file, text)) ? SchemaType.AVRO : SchemaType.JSON;
      default ->
          throw new ToolFailure(
              file + ": the name must end in .avsc, .proto or .json, which tells the format");
    };
  }

  private SchemaFile parse(Path file, String text) {
    open.put(absolute(file), file);
    try {
      List<Import> imports =
          switch (type) {
            case AVRO -> avroImports(file, json(file, text));
            case PROTOBUF -> protobufImports(file, text);
            case JSON -> jsonImports(file, json(file, text));
          };
      SequencedMap<String, SchemaFile> all = new LinkedHashMap<>();
      collect(file, imports, all);
      SequencedMap<String, String> texts = new LinkedHashMap<>();
      all.forEach((name, each) -> texts.put(name, each.text()));
      var parsed =
          new SchemaFile(file, text, Schemas.parse(new SchemaSource(type, text, texts)), imports);
      finished.put(open.pollLastEntry().getKey(), parsed);
      return parsed;
    } catch (InvalidSchemaException e) {
      throw new ToolFailure(file + ": " + e.getMessage());
    }
  }

  private SchemaFile imported(Path file) {
    SchemaFile known = finished.get(absolute(file));
    if (known != null) {
      return known;
    }
    if (open.containsKey(absolute(file))) {
      String cycle =
          open.entrySet().stream()
              .dropWhile(each -> !each.getKey().equals(absolute(file)))
              .map(each -> each.getValue() + " -> ")
              .collect(Collectors.joining());
      throw new ToolFailure(
          "the files refer to each other in a cycle (%s%s), which a registry can't store; define those types in one file"
              .formatted(cycle, file));
    }
    if (finished.size() + open.size() > SchemaReference.IMPORTS_MAX) {
      throw new ToolFailure(
          "%s refers to more than %d files"
              .formatted(open.firstEntry().getValue(), SchemaReference.IMPORTS_MAX));
    }
    return parse(file, SchemaText.read(file));
  }

  /// Adds the direct and indirect imports by their names, each after those that it needs.
  private static void collect(Path file, List<Import> imports, Map<String, SchemaFile> all) {
    for (Import each : imports) {
      SchemaFile known = all.get(each.name());
      if (known == null) {
        collect(file, each.file().imports(), all);
        known = all.putIfAbsent(each.name(), each.file());
      }
      if (known != null && !known.text().equals(each.file().text())) {
        throw new ToolFailure(
            "%s: the reference %s stands for both %s and %s; rename one of them"
                .formatted(file, each.name(), known.path(), each.file().path()));
      }
    }
  }

  /// A type that is defined within another comes with the outermost type of its file.
  private List<Import> avroImports(Path file, JsonValue schema) {
    Map<String, Import> imports = new LinkedHashMap<>();
    for (String name : AvroNames.of(schema).undefined()) {
      Document found = folders.find(folderOf(file), name, json -> name.equals(outermost(json)));
      if (found == null) {
        found =
            folders.find(folderOf(file), name, json -> AvroNames.of(json).defined().contains(name));
      }
      if (found == null) {
        throw new ToolFailure(
            "%s uses the type %s, which no file %s defines%s"
                .formatted(file, name, ADVICE, folders.skipped()));
      }
      String subject = outermost(found.json());
      imports.put(subject, new Import(subject, subject, imported(found.path())));
    }
    return List.copyOf(imports.values());
  }

  private static String outermost(JsonValue schema) {
    return AvroNames.of(schema).defined().stream().findFirst().orElse("");
  }

  private List<Import> protobufImports(Path file, String text) {
    List<Import> imports = new ArrayList<>();
    for (String name : ProtobufSchema.importPaths(text)) {
      if (!ProtobufSchema.isBuiltIn(name)) {
        Path found = locate(name, Stream.concat(roots.stream(), Stream.of(folderOf(file))));
        if (found == null) {
          throw new ToolFailure("%s imports %s, which is not %s".formatted(file, name, ADVICE));
        }
        imports.add(new Import(name, name, imported(found)));
      }
    }
    return imports;
  }

  private List<Import> jsonImports(Path file, JsonValue schema) {
    List<Import> imports = new ArrayList<>();
    for (String name : JsonReferences.of(schema)) {
      boolean isUrl = URL.matcher(name).lookingAt();
      Path found = isUrl ? null : withPath(file, name);
      found = found == null ? withId(file, JsonReferences.resolve(schema, name)) : found;
      if (found == null) {
        String problem =
            isUrl ? "and URLs are never fetched; put a file with that $id" : "which is not";
        throw new ToolFailure(
            "%s refers to %s, %s %s%s".formatted(file, name, problem, ADVICE, folders.skipped()));
      }
      imports.add(new Import(name, subjectOf(found), imported(found)));
    }
    return imports;
  }

  private @Nullable Path withId(Path file, String id) {
    Document found = folders.find(folderOf(file), id, json -> JsonReferences.id(json).equals(id));
    return found == null ? null : found.path();
  }

  private @Nullable Path withPath(Path file, String name) {
    String path =
        URLDecoder.decode(name.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
    return locate(path, Stream.concat(Stream.of(folderOf(file)), importPaths.stream()));
  }

  /// The path below the first root that has the file. Other files go by their names.
  private String subjectOf(Path file) {
    Path whole = absolute(file);
    return roots.stream()
        .map(SchemaFiles::absolute)
        .filter(whole::startsWith)
        .map(root -> root.relativize(whole).toString())
        .findFirst()
        .orElse(String.valueOf(whole.getFileName()));
  }

  /// A name that begins with a slash is relative too.
  private static @Nullable Path locate(String name, Stream<Path> folders) {
    if (name.indexOf('\0') >= 0) {
      return null;
    }
    return folders
        .map(folder -> folder.resolve("./" + name).normalize())
        .filter(Files::isRegularFile)
        .findFirst()
        .orElse(null);
  }

  private static Path folderOf(Path file) {
    return file.resolveSibling(".");
  }

  private static Path absolute(Path file) {
    return file.toAbsolutePath().normalize();
  }

  /// Parses a file's text by the registry's rules for the JSON of a schema.
  static JsonValue json(Path file, String text) {
    try {
      return new JsonValue(SchemaText.JSON.convertValue(JsonText.readSchema(text), Object.class));
    } catch (InvalidSchemaException e) {
      throw new ToolFailure(file + ": " + e.getMessage());
    }
  }
}
