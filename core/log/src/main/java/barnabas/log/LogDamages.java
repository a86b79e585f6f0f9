package barnabas.log;

import barnabas.log.file.Damage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The damage that is known in a log, in the order in which it is to be repaired. Owned by the
/// log's loop.
final class LogDamages {
  /// What is found beyond so many is found again when it is read or scrubbed.
  private static final int COUNT_MAX = 256;

  private final List<Damage> known;

  LogDamages(List<Damage> recovered) {
    this.known = new ArrayList<>(recovered);
  }

  /// What is known from an offset on.
  List<Damage> from(long startOffset) {
    known.removeIf(damage -> damage.toOffset() <= startOffset);
    return List.copyOf(known);
  }

  /// Notes damage, and tells the listener if it is news.
  void found(Damage damage, LogListener listener) {
    boolean news = damage.toOffset() > damage.fromOffset() && !knows(damage);
    if (news && known.size() < COUNT_MAX) {
      known.add(damage);
      listener.damaged();
    }
  }

  boolean knows(Damage damage) {
    return known.stream().anyMatch(each -> each.covers(damage));
  }

  /// Lets all others come before the first one.
  void postpone() {
    Collections.rotate(known, -1);
  }

  /// Keeps the part of what is known that lies outside the offsets from `from` to before `to`.
  void clear(long from, long to) {
    List<Damage> before = List.copyOf(known);
    known.clear();
    for (Damage damage : before) {
      if (damage.fromOffset() < from) {
        known.add(
            new Damage(damage.fromOffset(), Math.min(from, damage.toOffset()), damage.words()));
      }
      if (damage.toOffset() > to) {
        known.add(new Damage(Math.max(to, damage.fromOffset()), damage.toOffset(), damage.words()));
      }
    }
  }
}
