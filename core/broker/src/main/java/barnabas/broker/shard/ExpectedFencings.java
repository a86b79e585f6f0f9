package barnabas.broker.shard;

import barnabas.coordinator.membership.Timers;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Briefly delays metadata requests when the connection to another broker has just closed. Owned by
/// its loop.
///
/// Clients lose their connections to a killed broker at the same moment, and refresh their metadata
/// at once. If the response still names that broker, they back off for longer than the controller
/// needs to fence it.
public final class ExpectedFencings {
  /// The longest wait for a broker with few replicas.
  private static final long WAIT_MS = 400;

  private static final int WAITING_MAX = 20_000;

  private final Shard shard;
  private final Set<Integer> brokers = new TreeSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private Loop.@Nullable Timer timer;

  ExpectedFencings(Shard shard) {
    this.shard = shard;
    shard.onChange(delta -> delta.changedBrokers().forEach(this::settle));
  }

  /// Runs a task now, or once no fencing is expected any more.
  public void then(Runnable task) {
    if (brokers.isEmpty() || waiting.size() >= WAITING_MAX) {
      task.run();
    } else {
      waiting.add(task);
    }
  }

  /// The link to a broker has closed.
  void expect(int brokerId) {
    if (shard.image().isActive(brokerId) && brokers.add(brokerId) && timer == null) {
      timer = shard.loop().after(WAIT_MS + shard.image().changeOfAllMs(brokerId), this::release);
    }
  }

  /// A broker is fenced, or has turned out to be alive.
  void settle(int brokerId) {
    if (brokers.remove(brokerId) && brokers.isEmpty()) {
      release();
    }
  }

  private void release() {
    Timers.cancel(timer);
    timer = null;
    brokers.clear();
    waiting.forEach(shard.loop()::atTurnEnd);
    waiting.clear();
  }
}
