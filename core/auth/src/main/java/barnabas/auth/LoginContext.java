package barnabas.auth;

import barnabas.auth.ServerExchange.Step;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the server-side SASL authentications of one loop and queues their credential checks.
/// Owned by that loop.
///
/// Any client can trigger a CPU-intensive check. So only one runs at a time, which leaves the other
/// [Work] threads to authenticated clients, and the queue is served round-robin by address, so that
/// a flood from one address barely delays the others.
public final class LoginContext {
  static final int WAITING_MAX = 1024;
  static final int WAITING_PER_HOST_MAX = 256;

  private final Loop loop;
  private final Work work;
  private final Randomness randomness;
  private final Supplier<ScramUsers> users;
  private final @Nullable TokenKey tokenKey;
  private final FairQueue<Check> waiting = new FairQueue<>();
  private boolean checking;

  /// A context that accepts no delegation tokens.
  public LoginContext(Loop loop, Work work, Randomness randomness, Supplier<ScramUsers> users) {
    this(loop, work, randomness, users, null);
  }

  /// @param randomness secure enough for nonces: the system's generator, not a seeded one
  /// @param users called on the loop
  /// @param tokenKey null to accept no delegation tokens
  public LoginContext(
      Loop loop,
      Work work,
      Randomness randomness,
      Supplier<ScramUsers> users,
      @Nullable TokenKey tokenKey) {
    this.tokenKey = tokenKey;
    this.loop = loop;
    this.work = work;
    this.randomness = randomness;
    this.users = users;
  }

  /// Starts an authentication.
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

  @Nullable TokenKey tokenKey() {
    return tokenKey;
  }

  void add(Check check) {
    if (isFullFor(check.host)) {
      check.then.accept(new Unavailable("too many pending credential checks"));
      return;
    }
    waiting.add(check.host, check);
    runNext();
  }

  /// Drops a check, unless it has begun.
  void withdraw(Check check) {
    waiting.remove(check.host, check);
  }

  /// Half of the capacity is reserved for addresses with no queued check.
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

  /// A credential check that runs off the loop.
  record Check(String host, Supplier<Step> task, Consumer<Step> then) {

    /// Libraries parse untrusted bytes here, and the JDK parses nested ASN.1 recursively. If one
    /// throws, only the authentication fails, not the node.
    ///
    /// The exception's message is omitted, because it may quote the token.
    private Step compute() {
      try {
        return task.get();
      } catch (RuntimeException | StackOverflowError bug) {
        StackTraceElement[] trace = bug.getStackTrace();
        String where = trace.length == 0 ? "" : " at " + trace[0];
        return new ServerExchange.Refused(
            "", "the credential check threw " + bug.getClass().getName() + where);
      }
    }
  }
}
