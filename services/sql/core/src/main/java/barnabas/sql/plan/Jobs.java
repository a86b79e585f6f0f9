package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Registry;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Select;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts a query into a [Job], and a job into a [Dataflow]. A job's statements are a CREATE TYPE
/// for each named type, a CREATE for each source and for the sink, and the query.
public final class Jobs {
  private Jobs() {}

  /// @param statement a SELECT, or a statement with one
  /// @param sources one for each of [Select#sources], and then the sink if there is one
  public static List<String> statements(
      String statement, Language language, Map<String, SqlType> types, List<Source> sources) {
    Map<String, SqlType> named = new TreeMap<>(types);
    String words = statement.toUpperCase(Locale.ROOT);
    named.keySet().removeIf(name -> !words.contains(name.toUpperCase(Locale.ROOT)));
    List<String> statements = new ArrayList<>(definitions(named));
    sources.forEach(source -> statements.add(Sources.text(source)));
    statements.add(language.stored(statement));
    return statements;
  }

  public static List<String> definitions(Map<String, SqlType> types) {
    return types.entrySet().stream()
        .map(each -> "CREATE TYPE " + Field.quoted(each.getKey()) + " AS " + each.getValue())
        .toList();
  }

  public static Dataflow plan(Job job, Cluster cluster, Registry registry) {
    Parsed parsed = parse(job);
    var topics = new Topics(cluster, registry);
    return parsed.flow().on(topics, job.upstream(), topics::close, parsed::flow);
  }

  /// A persistent job with another definition of its sink.
  public static Job withSink(Job job, Source sink) {
    List<String> statements = new ArrayList<>(job.statements());
    statements.set(statements.size() - 2, Sources.text(sink));
    return new Job(job.id(), statements, true, job.starts(), job.upstream());
  }

  public static Parsed parse(Job job) {
    Map<String, SqlType> types = new HashMap<>();
    List<Source> sources = new ArrayList<>();
    for (String text : job.statements().subList(0, job.statements().size() - 1)) {
      Statement statement = Parser.parseStored(text, Map.of());
      if (statement instanceof Statement.CreateType type) {
        types.put(type.name(), type.type());
      } else {
        sources.add(Sources.restored((Statement.Create) statement));
      }
    }
    Source sink = job.persistent() ? sources.removeLast() : null;
    return new Parsed(
        requireNonNull(queryOf(Parser.parseStored(job.statements().getLast(), types))),
        sources,
        sink);
  }

  /// Null if the statement has none.
  public static @Nullable Select queryOf(Statement statement) {
    return switch (statement) {
      case Select select -> select;
      case Statement.Create create -> create.query();
      case Statement.InsertSelect insert -> insert.query();
      default -> null;
    };
  }

  /// The parts of a job.
  public record Parsed(Select select, List<Source> sources, @Nullable Source sink) {
    public Planner planner() {
      return new Planner(select, sources, sink != null);
    }

    /// The sources that it reads record by record, and not as a view.
    public List<Source> read() {
      return flow().inputs().stream().map(input -> input.records().source()).toList();
    }

    /// The tables whose versions it joins with the rows of a stream.
    public List<Source> versionedTables() {
      return flow().inputs().stream()
          .filter(Flow.Input::lookedUp)
          .map(input -> input.records().source())
          .toList();
    }

    Flow flow() {
      return sink == null ? planner().toClient() : planner().toTopic(sink);
    }
  }
}
