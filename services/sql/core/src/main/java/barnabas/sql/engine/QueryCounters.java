package barnabas.sql.engine;

import barnabas.sql.type.Packed;
import barnabas.sql.type.Values;
import barnabas.wire.SqlNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A query's counts of output rows and processing errors.
///
/// @param latest the most recent errors, oldest first
public record QueryCounters(
    long rows, long unreadable, long failed, long dropped, List<Result.Problem> latest) {
  /// A compacted topic. A persistent query writes its counters there with each of its transactions,
  /// under the key `ID/WRITER`.
  public static final String TOPIC = SqlNames.PROGRESS;

  /// Counters are in partition 0. The other stays empty, so that groups with an offset there have
  /// no lag.
  public static final int PARTITIONS = 2;

  public static final QueryCounters NONE = new QueryCounters(0, 0, 0, 0, List.of());
  private static final int LATEST_MAX = 10;

  public QueryCounters with(Result result) {
    return switch (result) {
      case Result.Write write when write.dead() -> this;
      case Result.Write _, Result.Row _ -> withRow();
      case Result.Problem problem ->
          plus(
              switch (problem.kind()) {
                case UNREADABLE -> new QueryCounters(0, 1, 0, 0, List.of(problem));
                case FAILED -> new QueryCounters(0, 0, 1, 0, List.of(problem));
                case DROPPED -> new QueryCounters(0, 0, 0, 1, List.of(problem));
              });
    };
  }

  public QueryCounters withRow() {
    return new QueryCounters(rows + 1, unreadable, failed, dropped, latest);
  }

  public QueryCounters plus(QueryCounters other) {
    List<Result.Problem> both =
        Stream.concat(latest.stream(), other.latest.stream())
            .skip(Math.max(0, latest.size() + other.latest.size() - LATEST_MAX))
            .toList();
    return new QueryCounters(
        rows + other.rows,
        unreadable + other.unreadable,
        failed + other.failed,
        dropped + other.dropped,
        both);
  }

  public QueryCounters withLatest(List<Result.Problem> problems) {
    return new QueryCounters(rows, unreadable, failed, dropped, problems);
  }

  public long problems() {
    return unreadable + failed + dropped;
  }

  public byte[] bytes() {
    return Packed.of(
        rows,
        unreadable,
        failed,
        dropped,
        latest.stream().map(each -> ByteBuffer.wrap(each.bytes())).toList());
  }

  public static QueryCounters of(byte[] bytes) {
    @Nullable Object[] all = Packed.values(bytes);
    List<Result.Problem> latest = new ArrayList<>();
    for (Object each : Packed.at(all, 4, List.class)) {
      latest.add((Result.Problem) Result.of(Values.bytes((ByteBuffer) each)));
    }
    return new QueryCounters(
        Packed.at(all, 0, Long.class),
        Packed.at(all, 1, Long.class),
        Packed.at(all, 2, Long.class),
        Packed.at(all, 3, Long.class),
        latest);
  }
}
