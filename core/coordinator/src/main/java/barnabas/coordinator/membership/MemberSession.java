package barnabas.coordinator.membership;

import barnabas.world.Loop;
import org.jspecify.annotations.Nullable;

/// A member's session: ends when the member is silent for too long. Owned by the member.
///
/// It has one timer, which looks at the deadline when it fires and is set again; a sign of life
/// only moves the deadline.
public final class MemberSession {
  /// A look that comes this late shows that the broker itself had no time (a stopped process, a
  /// paused machine), so that the member's silence says nothing: its heartbeats lie unread.
  private static final long LATE_NANOS = 1_000 * CoordinatorContext.NANOS_PER_MS;

  /// When to try again if the member could not be removed.
  private static final int RETRY_MS = 1_000;

  private final Loop loop;
  private final Owner owner;
  private long deadlineNanos;
  private Loop.@Nullable Timer timer;

  /// Whose session it is.
  public interface Owner {

    /// How long the member may be silent.
    int timeoutMs();

    /// Why its silence says nothing at this moment, for the log; null if it does say something.
    @Nullable String excuse();

    /// The member stays although it was silent.
    ///
    /// @param why for the log, behind the member's name
    void stays(String why);

    /// The member was silent for too long and is to be removed.
    ///
    /// @return whether that is done
    boolean expired();
  }

  public MemberSession(Loop loop, Owner owner) {
    this.loop = loop;
    this.owner = owner;
  }

  /// The member has shown that it is alive.
  public void touch() {
    extend(owner.timeoutMs());
  }

  /// Begins the session of a member that was loaded from the log.
  ///
  /// @param graceMs for how long a former coordinator may still answer its heartbeats
  public void resume(int graceMs) {
    extend((int) Math.min(Integer.MAX_VALUE, (long) owner.timeoutMs() + graceMs));
  }

  /// The member may be silent for so long from now on.
  public void extend(int ms) {
    deadlineNanos = loop.nanos() + ms * CoordinatorContext.NANOS_PER_MS;
    if (timer == null) {
      arm(Math.min(ms, owner.timeoutMs()));
    }
  }

  /// Nobody waits for the member any more.
  public void end() {
    Timers.cancel(timer);
    timer = null;
  }

  private void arm(long delayMs) {
    long dueNanos = loop.nanos() + delayMs * CoordinatorContext.NANOS_PER_MS;
    timer = loop.after(delayMs, () -> look(dueNanos));
  }

  private void look(long dueNanos) {
    timer = null;
    long leftMs = Timers.untilMs(loop, deadlineNanos);
    if (loop.nanos() - dueNanos > LATE_NANOS) {
      owner.stays("may be silent because this broker stood still; its session begins anew");
      touch();
    } else if (leftMs > 0) {
      arm(Math.min(leftMs, owner.timeoutMs()));
    } else {
      String excuse = owner.excuse();
      if (excuse != null) {
        owner.stays(excuse);
        touch();
      } else if (!owner.expired()) {
        arm(RETRY_MS);
      }
    }
  }
}
