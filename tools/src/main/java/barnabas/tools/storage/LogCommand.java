package barnabas.tools.storage;

import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.log.file.Damage;
import barnabas.log.file.LogId;
import barnabas.log.recovery.ExpectedRecovery;
import barnabas.log.recovery.LogInspection;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists and verifies the logs of a stopped broker.
@Command(
    name = "log",
    addMethodSubcommands = false,
    description = {
      "Reads the files of a stopped broker, or a copy of them.",
      "Changes nothing. A log is called TOPIC-PARTITION, or TOPICID.PARTITION, as its folder."
    },
    footer = {
      "  ./barnabas log list barnabas-data",
      "  ./barnabas log verify barnabas-data",
      "  ./barnabas log inspect barnabas-data flights-0",
      "  ./barnabas log dump barnabas-data flights-0 --records"
    })
public record LogCommand(Terminal terminal) {

  @Command(
      description = "Lists the logs in a log directory.",
      footer = "  ./barnabas log list barnabas-data")
  void list(
      @Parameters(paramLabel = "DIRECTORY", description = "One of log.dirs.") Path directory,
      @Option(names = "--json", description = "As a JSON list.") boolean json)
      throws IOException {
    try (var logs = StoredLogs.open(directory)) {
      logs.warnIfUnclean(terminal);
      LogInspection inspection = logs.inspection();
      var table = new Table("LOG", "TOPIC", "PARTITION", "FIRST OFFSET", "SEGMENTS", "BYTES");
      for (LogId log : inspection.logs()) {
        List<LogInspection.Segment> segments = inspection.segments(log);
        table.add(
            log,
            logs.topic(log),
            log.partition(),
            inspection.startOffset(log),
            segments.size(),
            bytes(segments));
      }
      table.print(terminal.out(), json);
    }
  }

  @Command(
      description = {
        "Reads logs and checks every batch and block against its checksum.",
        "Exit code 1 if something is damaged."
      },
      footer = {
        "  ./barnabas log verify barnabas-data",
        "  ./barnabas log verify barnabas-data flights-0 --json"
      })
  int verify(
      @Parameters(paramLabel = "DIRECTORY", description = "One of log.dirs.") Path directory,
      @Parameters(
              paramLabel = "LOG",
              index = "1..*",
              arity = "0..*",
              description = "Only these (default: all).")
          @Nullable List<String> names,
      @Option(names = "--json", description = "As a JSON object.") boolean json)
      throws IOException {
    try (var logs = StoredLogs.open(directory)) {
      LogInspection inspection = logs.inspection();
      var verification = new Verification(logs, logs.chosen(names));
      try (Progress progress = terminal.progress()) {
        verification.run(progress);
      }
      if (json) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        object.put("stoppedCleanly", inspection.stoppedCleanly());
        object.put("logs", verification.logs.objects());
        object.put("damages", verification.damages.objects());
        object.put("notes", verification.notes);
        terminal.println(Json.of(object));
      } else {
        verification.logs.print(terminal.out());
        verification.damages.printSection(terminal.out());
        verification.notes.forEach(terminal::println);
        if (!inspection.stoppedCleanly()) {
          terminal.println(
              "its last broker did not stop cleanly: the next start may repair the log ends");
          terminal.println("the newest records may be only in the journal, and were not checked");
        }
      }
      // A torn tail is expected after a kill, but is damage after a clean stop.
      boolean sound = !inspection.stoppedCleanly() || verification.notes.isEmpty();
      return sound && verification.damages.isEmpty() ? 0 : ToolFailure.REFUSED;
    }
  }

  @Command(
      description = {
        "Shows how the next start recovers each log, and from which files.",
        "It reads the journal and the files' names, but no segment; verify finds damage in those.",
        "ACKNOWLEDGED END is a lower bound: the start also keeps valid batches after it.",
        "A missing SLOT or CHECKPOINT is normal, since most logs have only one of them.",
        "docs/format/log.md explains the other columns."
      },
      footer = "  ./barnabas log inspect barnabas-data flights-0")
  void inspect(
      @Parameters(paramLabel = "DIRECTORY", description = "One of log.dirs.") Path directory,
      @Parameters(
              paramLabel = "LOG",
              index = "1..*",
              arity = "0..*",
              description = "Only these (default: all).")
          @Nullable List<String> names,
      @Option(names = "--json", description = "As a JSON list.") boolean json)
      throws IOException {
    try (var logs = StoredLogs.open(directory)) {
      var table =
          new Table(
              "LOG",
              "TOPIC",
              "PARTITION",
              "FACTS",
              "CHECKPOINT",
              "SLOT",
              "FIRST OFFSET",
              "RECOVERY POINT",
              "ACKNOWLEDGED END",
              "PRODUCERS",
              "LOSSES",
              "REPAIRS");
      for (LogId log : logs.chosen(names, logs.inspection().logsOfNextStart())) {
        ExpectedRecovery plan = logs.inspection().expectedRecovery(log);
        table.add(
            log,
            logs.topic(log),
            log.partition(),
            plan.facts(),
            plan.checkpoint(),
            plan.slot(),
            plan.startOffset(),
            plan.recoveryPointOffset(),
            plan.acknowledgedEnd(),
            plan.producers(),
            json ? plan.losses() : String.join("; ", plan.losses()),
            json ? plan.repairs() : String.join("; ", plan.repairs()));
      }
      table.print(terminal.out(), json);
    }
  }

  static long bytes(List<LogInspection.Segment> segments) {
    return segments.stream().mapToLong(LogInspection.Segment::bytes).sum();
  }

  /// Verifies the selected logs from start to end.
  private static final class Verification {
    private final StoredLogs stored;
    private final LogInspection inspection;
    private final List<LogId> chosen;
    private final Table logs =
        new Table(
            "LOG",
            "TOPIC",
            "PARTITION",
            "FIRST OFFSET",
            "END OFFSET",
            "SEGMENTS",
            "BATCHES",
            "BYTES",
            "DAMAGED");
    private final Table damages = new Table("LOG", "SEGMENT", "FROM OFFSET", "TO OFFSET", "WHAT");
    private final List<String> notes = new ArrayList<>();

    Verification(StoredLogs stored, List<LogId> chosen) {
      this.stored = stored;
      this.inspection = stored.inspection();
      this.chosen = chosen;
    }

    void run(Progress progress) throws IOException {
      long all = 0;
      for (LogId log : chosen) {
        all += bytes(inspection.segments(log));
      }
      long read = 0;
      for (LogId log : chosen) {
        List<LogInspection.Segment> segments = inspection.segments(log);
        long end = inspection.startOffset(log);
        long batches = 0;
        List<Damage> lost = new ArrayList<>(inspection.missing(log));
        lost.forEach(one -> addDamage(log, null, one));
        for (LogInspection.Segment segment : segments) {
          LogInspection.Check found = inspection.check(log, segment);
          note(log, segment, found);
          batches += found.batches();
          end = Math.max(end, found.endOffset());
          lost.addAll(found.damages());
          read += segment.bytes();
          progress.report(read >> 20, "MiB", (double) read / Math.max(1, all));
        }
        logs.add(
            log,
            stored.topic(log),
            log.partition(),
            inspection.startOffset(log),
            lost.stream().mapToLong(Damage::toOffset).reduce(end, Math::max),
            segments.size(),
            batches,
            bytes(segments),
            lost.stream().mapToLong(one -> one.toOffset() - one.fromOffset()).sum());
        inspection.faults(log).forEach(fault -> notes.add(log + " " + fault));
      }
    }

    private void addDamage(LogId log, @Nullable Long segment, Damage one) {
      damages.add(log, segment, one.fromOffset(), one.toOffset() - 1, one.message());
    }

    private void note(LogId log, LogInspection.Segment segment, LogInspection.Check found) {
      found.damages().forEach(one -> addDamage(log, segment.baseOffset(), one));
      String place = log + " segment " + segment.baseOffset();
      if (found.tornBytes() > 0) {
        notes.add(
            "%s: %d bytes at the end are not a valid batch: the next start truncates them"
                .formatted(place, found.tornBytes()));
      }
      if (found.doubtedBlocks() > 0) {
        notes.add(
            "%s: %d entries of its block file are damaged: the next start rebuilds them"
                .formatted(place, found.doubtedBlocks()));
      }
    }
  }
}
