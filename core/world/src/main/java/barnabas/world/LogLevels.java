package barnabas.world;

import java.util.Collections;
import java.util.SortedMap;

/// The levels of the process's loggers, which can be changed at run time. Callable on any loop.
public interface LogLevels {
  /// The name of the root logger.
  String ROOT = "root";

  /// No loggers at all.
  LogLevels NONE = new None();

  /// A log level. A logger writes lines of its level and of all more severe ones.
  enum Level {
    /// Every step.
    TRACE,
    /// Details that explain a decision.
    DEBUG,
    /// State changes.
    INFO,
    /// Conditions that need an operator's attention.
    WARN,
    /// Failures.
    ERROR,
    /// Nothing.
    FATAL
  }

  /// All loggers with their effective levels.
  SortedMap<String, Level> all();

  /// Sets the level of a logger and of its descendants that have none of their own.
  void set(String logger, Level level);

  /// Clears a logger's level, so that it inherits its parent's.
  void reset(String logger);

  /// The no-op implementation, for a process without loggers.
  record None() implements LogLevels {
    @Override
    public SortedMap<String, Level> all() {
      return Collections.emptySortedMap();
    }

    @Override
    public void set(String logger, Level level) {}

    @Override
    public void reset(String logger) {}
  }
}
