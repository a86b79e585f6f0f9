package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.NameSuggestion;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists, shows, compares, checks, registers and deletes schemas, and changes their settings.
@Command(
    name = "schemas",
    addMethodSubcommands = false,
    description = "Works with the schema registry: Avro, Protobuf and JSON Schema.",
    footer = {
      "  ./barnabas schemas register orders-value order.avsc",
      "  ./barnabas schemas check orders-value order.avsc",
      "  ./barnabas schemas list"
    })
public record SchemasCommand(Terminal terminal) {
  /// The exit code of `check` that tells an incompatible schema from an error.
  private static final int INCOMPATIBLE = 3;

  private static final String FILES = "A schema in a .avsc, .proto or .json file, or several.";
  private static final String NORMALIZE = "Ignore differences in order that have no meaning.";
  private static final String SCOPE =
      "A subject, or a context such as :.test: (default: the default context).";

  @Command(
      description = "Shows the subjects with their latest versions, or the versions of one.",
      footer = {"  ./barnabas schemas list", "  ./barnabas schemas list orders-value --deleted"})
  void list(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions where,
      @Option(names = "--prefix", paramLabel = "TEXT", description = "Only subjects that begin so.")
          @Nullable String prefix,
      @Option(names = "--deleted", description = "Include what is soft-deleted.") boolean deleted,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "The subject.")
          @Nullable String subject) {
    if (subject != null && prefix != null) {
      throw ToolFailure.usage("SUBJECT, --prefix: give one of them");
    }
    var report = new SchemaReport(where.connect(here), terminal, json);
    if (subject == null) {
      report.listSubjects(prefix == null ? "" : prefix, deleted);
    } else {
      report.listVersions(subject, deleted);
    }
  }

  @Command(
      description = "Shows a schema with its references, by subject and version or by id.",
      footer = {
        "  ./barnabas schemas show orders-value",
        "  ./barnabas schemas show orders-value 2 --schema-only > order.avsc",
        "  ./barnabas schemas show --id 17 --json"
      })
  void show(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions where,
      @Option(
              names = "--id",
              paramLabel = "ID",
              description = "The schema with this id or GUID, in the context of SUBJECT if given.")
          @Nullable String id,
      @Option(names = "--schema-only", description = "Only the schema.") boolean schemaOnly,
      @Option(names = "--json", description = "As a JSON object.") boolean json,
      @Parameters(index = "0", paramLabel = "SUBJECT", arity = "0..1", description = "The subject.")
          @Nullable String subject,
      @Parameters(
              index = "1",
              paramLabel = "VERSION",
              arity = "0..1",
              description = "A number, or latest (default).")
          @Nullable String version) {
    if (json && schemaOnly) {
      throw ToolFailure.usage("--json, --schema-only: give one of them");
    }
    if (id == null && subject != null) {
      String wanted = version(version);
      new SchemaReport(where.connect(here), terminal, json).show(subject, wanted, schemaOnly);
    } else if (id == null || version != null) {
      throw ToolFailure.usage("give either SUBJECT [VERSION] or --id ID");
    } else if (id.matches("\\d{1,9}|1\\d{9}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}")) {
      new SchemaReport(where.connect(here), terminal, json).showId(id, subject, schemaOnly);
    } else {
      throw ToolFailure.usage("--id: '" + id + "' is neither an id nor a GUID");
    }
  }

  @Command(
      description = "Shows the differences between two versions, or a version and a file.",
      footer = {
        "  ./barnabas schemas diff orders-value                      the last two versions",
        "  ./barnabas schemas diff orders-value 1 3",
        "  ./barnabas schemas diff orders-value --file order.avsc    the latest and the file"
      })
  void diff(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions where,
      @Mixin FileOptions reading,
      @Option(names = "--file", paramLabel = "FILE", description = "A schema in place of TO.")
          @Nullable Path file,
      @Option(names = "--json", description = "As a JSON object.") boolean json,
      @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.") String subject,
      @Parameters(index = "1", paramLabel = "FROM", arity = "0..1", description = "A version.")
          @Nullable String from,
      @Parameters(
              index = "2",
              paramLabel = "TO",
              arity = "0..1",
              description = "Another version (default: latest).")
          @Nullable String to) {
    String older = version(from);
    String newer = version(to);
    if (file == null) {
      new SchemaReport(where.connect(here), terminal, json)
          .diff(subject, from == null ? null : older, newer);
    } else if (to == null) {
      SchemaFile schema = reading.read(file);
      new SchemaReport(where.connect(here), terminal, json).diff(subject, older, schema);
    } else {
      throw ToolFailure.usage("TO, --file: give one of them");
    }
  }

  @Command(
      description = {
        "Checks whether a subject would accept each file. Registers nothing.",
        "Exit codes: 0 all are compatible, 3 one is incompatible, 1 an error, 2 usage error."
      },
      footer = "  ./barnabas schemas check orders-value order.proto --import-path protos")
  int check(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions where,
      @Mixin FileOptions reading,
      @Option(names = "--normalize", description = NORMALIZE) boolean normalize,
      @Option(names = "--require-subject", description = "Fail if the subject has no versions.")
          boolean requiresSubject,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.") String subject,
      @Parameters(index = "1..*", paramLabel = "FILE", arity = "1..*", description = FILES)
          List<Path> files) {
    List<SchemaFile> schemas = files.stream().map(reading::read).toList();
    Registry registry = where.connect(here);
    String note = registry.numbers(subject, false).isEmpty() ? ", which has no versions yet" : "";
    if (!note.isEmpty() && requiresSubject) {
      throw registry.missing(subject);
    }
    if (!note.isEmpty()) {
      suggest(registry, subject);
    }
    var table = new Table("FILE", "SUBJECT", "COMPATIBLE", "VERSION", "PROBLEMS");
    int code = 0;
    for (SchemaFile schema : schemas) {
      var registration = new Registration(registry, subject, schema, normalize);
      SchemaVersion known = registration.lookUp();
      List<String> problems = registration.problems();
      code = problems.isEmpty() ? code : INCOMPATIBLE;
      Integer version = known == null ? null : Integer.valueOf(known.version());
      table.add(schema.path().toString(), subject, problems.isEmpty(), version, problems);
      if (!json) {
        String verdict = (problems.isEmpty() ? "compatible" : "incompatible") + " with " + subject;
        terminal.println(schema.path() + " is " + (known == null ? verdict + note : known.key()));
        problems.forEach(problem -> terminal.println("  " + problem));
      }
    }
    if (json) {
      table.print(terminal.out(), true);
    }
    return code;
  }

  @Command(
      description = {
        "Registers files as the next versions of a subject, unless it has them.",
        "The files that they refer to are registered first, each under a subject of its own."
      },
      footer = {
        "  ./barnabas schemas register orders-value order.avsc",
        "  ./barnabas schemas register orders-value protos/shop/order.proto --import-path protos"
      })
  void register(
      @Mixin ChangeOptions here,
      @Mixin RegistryOptions where,
      @Mixin FileOptions reading,
      @Option(names = "--normalize", description = NORMALIZE) boolean normalize,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.") String subject,
      @Parameters(index = "1..*", paramLabel = "FILE", arity = "1..*", description = FILES)
          List<Path> files) {
    if (subject.endsWith(".avsc") && Files.isRegularFile(Path.of(subject))) {
      throw ToolFailure.usage(subject + " is a file; give the subject first, such as orders-value");
    }
    List<SchemaFile> schemas = files.stream().map(reading::read).toList();
    Registry registry = where.connect(here);
    var table = new Table("FILE", "SUBJECT", "VERSION", "ID", "NEW");
    try {
      for (SchemaFile schema : schemas) {
        var registration = new Registration(registry, subject, schema, normalize);
        if (here.dryRun) {
          List<String> problems = registration.problems();
          if (!problems.isEmpty()) {
            throw new ToolFailure(schema.path() + ": " + String.join("; ", problems));
          }
          SchemaVersion known = registration.lookUp();
          table.add(
              schema.path().toString(),
              subject,
              known == null ? null : known.version(),
              known == null ? null : known.id(),
              known == null);
          continue;
        }
        registration.register(
            one -> table.add(one.file(), one.subject(), one.version(), one.id(), one.added()));
      }
    } finally {
      if (!table.isEmpty()) {
        table.print(terminal.out(), json);
      }
    }
  }

  @Command(
      description = "Soft-deletes a subject or a version. Its records can still be decoded.",
      footer = {
        "  ./barnabas schemas delete orders-value 3",
        "  ./barnabas schemas delete orders-value --permanent"
      })
  void delete(
      @Mixin ChangeOptions here,
      @Mixin RegistryOptions where,
      @Option(
              names = "--permanent",
              description = "Delete the schemas too: their records can no longer be decoded.")
          boolean permanent,
      @Option(
              names = "--force",
              description = "With --permanent: although the subject's topic has records.")
          boolean force,
      @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.") String subject,
      @Parameters(
              index = "1",
              paramLabel = "VERSION",
              arity = "0..1",
              description = "A number, or latest (default: all versions).")
          @Nullable String version) {
    String wanted = version(version);
    String path = Registry.path(subject);
    Registry registry = where.connect(here);
    SchemaVersion one = version == null ? null : registry.version(subject, wanted);
    if (one == null && registry.numbers(subject, true).isEmpty()) {
      throw registry.missing(subject);
    }
    if (permanent && !force && where.isOfCluster()) {
      SubjectTopic.requireEmpty(here, subject);
    }
    path += one == null ? "" : "/versions/" + one.version();
    if (!here.dryRun
        && (one == null ? !registry.numbers(subject, false).isEmpty() : !one.deleted())) {
      registry.send("DELETE", path, null);
    }
    if (permanent && !here.dryRun) {
      registry.send("DELETE", path + "?permanent=true", null);
    }
    terminal.println(
        (permanent ? "permanently deleted " : "soft-deleted ")
            + (one == null ? subject : one.key()));
  }

  @Command(
      description = "Shows or sets which changes of a schema the registry accepts.",
      footer = {
        "  ./barnabas schemas compatibility",
        "  ./barnabas schemas compatibility orders-value --set FULL_TRANSITIVE"
      })
  void compatibility(
      @Mixin ChangeOptions here,
      @Mixin RegistryOptions where,
      @Option(
              names = "--set",
              paramLabel = "LEVEL",
              completionCandidates = Levels.class,
              description = "One of ${COMPLETION-CANDIDATES}.")
          @Nullable String level,
      @Option(names = "--reset", description = "Remove its whole config; the defaults apply.")
          boolean reset,
      @Option(names = "--json", description = "As a JSON object.") boolean json,
      @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = SCOPE)
          @Nullable String subject) {
    Change change = Change.of(Setting.COMPATIBILITY, subject, level, reset);
    change.apply(where.connect(here), false, here.dryRun, terminal, json);
  }

  @Command(
      description = "Shows or sets whether the registry accepts changes.",
      footer = {
        "  ./barnabas schemas mode",
        "  ./barnabas schemas mode orders-value --set READONLY"
      })
  void mode(
      @Mixin ChangeOptions here,
      @Mixin RegistryOptions where,
      @Option(
              names = "--set",
              paramLabel = "MODE",
              completionCandidates = Modes.class,
              description = "One of ${COMPLETION-CANDIDATES}.")
          @Nullable String mode,
      @Option(names = "--force", description = "Set IMPORT although there are schemas.")
          boolean force,
      @Option(names = "--reset", description = "Remove its mode; the default applies.")
          boolean reset,
      @Option(names = "--json", description = "As a JSON object.") boolean json,
      @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = SCOPE)
          @Nullable String subject) {
    Change change = Change.of(Setting.MODE, subject, mode, reset);
    change.apply(where.connect(here), force, here.dryRun, terminal, json);
  }

  private void suggest(Registry registry, String subject) {
    try {
      if (!registry.numbers(subject + "-value", false).isEmpty()) {
        terminal.message("schemas: did you mean " + subject + "-value?");
        return;
      }
      String question = NameSuggestion.question(registry.subjects("", false), subject);
      if (!question.isEmpty()) {
        terminal.message("schemas: there is no subject " + subject + question);
      }
    } catch (ToolFailure _) {
      // The user may have permissions for this subject only.
    }
  }

  private static String version(@Nullable String typed) {
    if (typed != null && !typed.matches("latest|[1-9]\\d{0,8}")) {
      throw ToolFailure.usage("'" + typed + "' is not a version: give a number from 1, or latest");
    }
    return typed == null ? Registry.LATEST : typed;
  }

  /// The checked arguments of `compatibility` or `mode`, which may change nothing.
  private record Change(Setting setting, String scope, @Nullable String value, boolean reset) {
    static Change of(
        Setting setting, @Nullable String subject, @Nullable String typed, boolean reset) {
      if (reset && (typed != null || subject == null)) {
        throw ToolFailure.usage("--reset needs a subject, and can't be used with --set");
      }
      if (subject != null && subject.isEmpty()) {
        throw ToolFailure.usage("the subject is empty");
      }
      String value = typed == null ? null : setting.choice(typed);
      return new Change(setting, subject == null ? Setting.GLOBAL : subject, value, reset);
    }

    void apply(Registry registry, boolean force, boolean dryRun, Terminal terminal, boolean json) {
      if (value != null || reset) {
        if (dryRun) {
          setting.printChange(registry, scope, value, terminal, json);
          return;
        }
        setting.set(registry, scope, value, force);
      }
      setting.print(registry, scope, terminal, json);
    }
  }

  /// Completion candidates for a compatibility level.
  static final class Levels implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Setting.COMPATIBILITY.choices().iterator();
    }
  }

  /// Completion candidates for a mode.
  static final class Modes implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Setting.MODE.choices().iterator();
    }
  }
}
