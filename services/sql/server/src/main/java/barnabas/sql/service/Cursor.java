package barnabas.sql.service;

import barnabas.sql.engine.Result;
import barnabas.sql.engine.Tally;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query. One thread reads it; any may close it, and somebody must.
public interface Cursor extends AutoCloseable {

  /// The next rows and problems, in order. Of a flood of problems only the first are given;
  /// [#tally] counts all.
  ///
  /// @return none if none came in time; null at the end
  /// @throws SqlRefusal if the query has failed
  @Nullable List<Result> next(Duration wait);

  Tally tally();

  @Override
  void close();
}
