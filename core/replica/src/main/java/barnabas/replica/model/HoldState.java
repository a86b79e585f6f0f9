package barnabas.replica.model;

import barnabas.log.retention.Hold;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a replica knows of its topic's holds (ADR 45). Only a leader removes records by it. Owned
/// by the partition's loop.
///
/// A poll releases records from the hold. A [#revoke] holds all records again, and discards the
/// polls that began before it.
public final class HoldState {
  private final Map<String, HoldPosition> positions = new HashMap<>();
  private final List<Removal> removals = new ArrayList<>(0);
  private HoldSettings settings;
  private Hold hold;
  private boolean polled;
  private long revokedNanos;
  private int revocations;

  public HoldState(HoldSettings settings, long nowNanos) {
    this.settings = settings;
    this.hold = settings.everything();
    this.revokedNanos = nowNanos;
  }

  public Hold hold() {
    return hold;
  }

  /// Whether a poll has set the hold's offset since the last revocation.
  public boolean isPolled() {
    return polled;
  }

  /// Rises with each revocation. Work that has consulted [#hold] is void once this changes.
  public int revocations() {
    return revocations;
  }

  /// It is kept until the topic's list of holds changes.
  public HoldPosition position(String group) {
    return positions.computeIfAbsent(group, _ -> new HoldPosition());
  }

  /// Whether a poll began before the last revocation, or for other groups. Its offsets don't count.
  public boolean isStale(List<String> groups, long askedNanos) {
    return askedNanos - revokedNanos <= 0 || !groups.equals(settings.groups());
  }

  /// Whether a group's coordinator has answered a poll that began after the last revocation.
  private boolean isCurrent(HoldPosition position) {
    return position.revocations == revocations;
  }

  /// Notes that a group's position comes from a poll that is not stale.
  public void confirm(HoldPosition position) {
    position.revocations = revocations;
  }

  /// Releases the records that all groups have read. A group without a current position needs all
  /// records.
  public void release() {
    long offset = Long.MAX_VALUE;
    polled = true;
    for (String group : settings.groups()) {
      HoldPosition position = position(group);
      polled &= isCurrent(position);
      offset = Math.min(offset, isCurrent(position) ? Math.max(0, position.offset()) : 0);
    }
    hold = hold.from(offset);
  }

  public void noteSpace(boolean lacks) {
    hold = hold.lackingSpace(lacks && !settings.groups().isEmpty());
  }

  public void configure(HoldSettings next, long nowNanos) {
    if (!next.groups().equals(settings.groups())) {
      positions.keySet().retainAll(Set.copyOf(next.groups()));
    }
    if (!next.equals(settings)) {
      settings = next;
      revoke(nowNanos);
    }
  }

  public void revoke(long nowNanos) {
    hold = settings.everything().lackingSpace(hold.lacksSpace() && !settings.groups().isEmpty());
    polled = false;
    revokedNanos = nowNanos;
    revocations++;
  }

  /// See `LogListener.beginRemoval`. The result may be run several times.
  public Runnable beginRemoval() {
    var removal = new Removal();
    removals.add(removal);
    return removal;
  }

  /// Runs a task once the removals that have begun so far have ended.
  public void afterRemovals(Runnable task) {
    after(List.copyOf(removals), task);
  }

  /// Ends all waits. The removals of a former leader, or in a log that is closed, decide nothing.
  public void abandonRemovals() {
    List.copyOf(removals).forEach(Removal::run);
    Invariant.check(removals.isEmpty(), "no removal must begin while others are abandoned", this);
  }

  private void after(List<Removal> awaited, Runnable task) {
    for (Removal removal : awaited) {
      if (isRunning(removal)) {
        removal.waiting.add(() -> after(awaited, task));
        return;
      }
    }
    task.run();
  }

  private boolean isRunning(Removal removal) {
    return removals.contains(removal);
  }

  private final class Removal implements Runnable {
    private final List<Runnable> waiting = new ArrayList<>(0);

    @Override
    public void run() {
      if (removals.remove(this)) {
        waiting.forEach(Runnable::run);
      }
    }
  }
}
