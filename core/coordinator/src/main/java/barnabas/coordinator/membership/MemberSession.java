package barnabas.coordinator.membership;

import barnabas.world.Loop;
import org.jspecify.annotations.Nullable;

/// A member's session, which expires if no heartbeat arrives in time. Owned by the member.
///
/// A heartbeat only moves the deadline. The single timer checks the deadline when it fires, and
/// reschedules itself.
public final class MemberSession {
  /// A timer that fires this late means that the broker was paused (a stopped process, a suspended
  /// machine), so the member's heartbeats may be waiting unread.
  private static final long LATE_NANOS = 1_000 * CoordinatorContext.NANOS_PER_MS;

  /// When to try again if the member could not be removed.
  private static final int RETRY_MS = 1_000;

  private final Loop loop;
  private final Owner owner;
  private long deadlineNanos;
  private Loop.@Nullable Timer timer;

  /// The member that a session belongs to.
  public interface Owner {

    /// The session timeout.
    int timeoutMs();

    /// The reason not to expire the session right now, for the log; null if there is none.
    default @Nullable String reasonToKeep() {
      return null;
    }

    /// The member is kept despite the timeout.
    ///
    /// @param why for the log, after the member's name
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

  /// Sets the session's deadline to `ms` from now.
  public void extend(int ms) {
    deadlineNanos = loop.nanos() + ms * CoordinatorContext.NANOS_PER_MS;
    if (timer == null) {
      arm(Math.min(ms, owner.timeoutMs()));
    }
  }

  /// Cancels the session's timer.
  public void end() {
    Timers.cancel(timer);
    timer = null;
  }

  private void arm(long delayMs) {
    long dueNanos = loop.nanos() + delayMs * CoordinatorContext.NANOS_PER_MS;
    timer = loop.after(delayMs, () -> checkExpiry(dueNanos));
  }

  private void checkExpiry(long dueNanos) {
    timer = null;
    long leftMs = Timers.untilMs(loop, deadlineNanos);
    if (loop.nanos() - dueNanos > LATE_NANOS) {
      owner.stays("is kept because this broker was paused; its session timeout restarts");
      touch();
    } else if (leftMs > 0) {
      arm(Math.min(leftMs, owner.timeoutMs()));
    } else {
      String excuse = owner.reasonToKeep();
      if (excuse != null) {
        owner.stays(excuse);
        touch();
      } else if (!owner.expired()) {
        arm(RETRY_MS);
      }
    }
  }
}
