package barnabas.chaos.soak;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Counts what was seen to come and go. Shared by all threads.
final class Turnovers {
  /// Nothing needs to have expired before.
  private static final int WARM_UP_MINUTES = 8;

  private final Map<Kind, Set<Object>> seen = new EnumMap<>(Kind.class);
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

  /// Each with the least count in 120 minutes. Segments, objects and producers are those of one
  /// partition, and re-authentications those of one client.
  enum Kind {
    SEGMENTS(200),
    REMOTE_OBJECTS(200),
    METADATA_SNAPSHOTS(200),
    PRODUCERS(200),
    TRANSACTIONAL_IDS(200),
    GROUPS(200),
    TOKENS(200),
    CERTIFICATES(200),
    REAUTHENTICATIONS(200),
    TENANTS(200),
    THROTTLES(100),
    REASSIGNMENTS(100),
    RELEASES_OF_A_HOLD(50),
    DRILLS(50),
    BACKUPS(15),
    FAULTS(30);

    private final int countMin;

    Kind(int countMin) {
      this.countMin = countMin;
    }
  }

  synchronized void add(Kind kind) {
    counts.merge(kind, 1L, Long::sum);
  }

  synchronized void raise(Kind kind, long count) {
    counts.merge(kind, count, Math::max);
  }

  /// Counts those that were present earlier, and are not now.
  synchronized void observe(Kind kind, Set<?> present) {
    Set<Object> all = seen.computeIfAbsent(kind, _ -> new HashSet<>());
    all.addAll(present);
    counts.put(kind, (long) all.size() - present.size());
  }

  synchronized long count(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  List<String> tooFew(int minutes) {
    var failures = new ArrayList<String>();
    for (Kind kind : Kind.values()) {
      int needed = kind.countMin * (minutes - WARM_UP_MINUTES) / (120 - WARM_UP_MINUTES);
      if (count(kind) < needed) {
        failures.add("too few turnovers of %s: %d of %d".formatted(kind, count(kind), needed));
      }
    }
    return failures;
  }

  @Override
  public String toString() {
    return Stream.of(Kind.values())
        .map(kind -> kind + " " + count(kind))
        .collect(joining(", "))
        .toLowerCase(Locale.ROOT);
  }
}
