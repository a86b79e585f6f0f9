package barnabas.auth;

import barnabas.auth.ServerExchange.Step;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What the logins that one loop serves have in common. Owned by that loop.
///
/// Anybody can ask for a check that costs CPU. So one runs at a time, which leaves the other
/// threads of [Work] to those who have logged in, and the addresses that wait take turns, so that a
/// flood from one delays another by little.
public final class Logins {
  static final int WAITING_MAX = 1024;
  static final int WAITING_PER_HOST_MAX = 256;

  private final Loop loop;
  private final Work work;
  private final Randomness randomness;
  private final Supplier<ScramUsers> users;
  private final FairQueue<Check> waiting = new FairQueue<>();
  private boolean checking;

  /// @param randomness fit for nonces: the system's own, not one that follows from a seed
  /// @param users asked on the loop
  public Logins(Loop loop, Work work, Randomness randomness, Supplier<ScramUsers> users) {
    this.loop = loop;
    this.work = work;
    this.randomness = randomness;
    this.users = users;
  }

  /// Begins a login.
  ///
  /// @param host the client's address
  public ServerLogin begin(ServerMechanism mechanism, ListenerSecurity.Limits limits, String host) {
    loop.requireCurrent();
    return new ServerLogin(this, mechanism, limits, host);
  }

  Loop loop() {
    return loop;
  }

  Randomness randomness() {
    return randomness;
  }

  ScramUsers users() {
    return users.get();
  }

  void add(Check check) {
    if (isFullFor(check.host)) {
      check.then.accept(new Unavailable("too many logins wait to be checked"));
      return;
    }
    waiting.add(check.host, check);
    runNext();
  }

  /// Drops a check, unless it has begun.
  void withdraw(Check check) {
    waiting.remove(check.host, check);
  }

  /// Half of the places are kept for addresses that have none.
  private boolean isFullFor(String host) {
    int own = waiting.sizeOf(host);
    return own == 0
        ? waiting.size() >= WAITING_MAX
        : waiting.size() >= WAITING_MAX / 2 || own >= WAITING_PER_HOST_MAX;
  }

  private void runNext() {
    if (checking || waiting.isEmpty()) {
      return;
    }
    Check check = waiting.next();
    checking = true;
    work.run(
        loop,
        check::compute,
        step -> {
          checking = false;
          runNext();
          check.then.accept(step);
        });
  }

  /// A step that is computed off the loop.
  record Check(String host, Supplier<Step> task, Consumer<Step> then) {

    /// Libraries read a stranger's bytes here. If one throws, that ends the login, not the node.
    /// The JDK reads nested ASN.1 by recursion.
    ///
    /// The exception's message is left out, because it may quote the token.
    private Step compute() {
      try {
        return task.get();
      } catch (RuntimeException | StackOverflowError bug) {
        StackTraceElement[] trace = bug.getStackTrace();
        String where = trace.length == 0 ? "" : " at " + trace[0];
        return new ServerExchange.Refused("", "its check met " + bug.getClass().getName() + where);
      }
    }
  }
}
