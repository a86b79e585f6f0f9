package barnabas.security.provider;

import barnabas.auth.ClientExchange;
import barnabas.auth.ClientExchange.Done;
import barnabas.auth.ClientExchange.Send;
import barnabas.auth.ClientMechanism;
import barnabas.auth.ScramUsers;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Challenge;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.auth.ServerMechanism;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A loop on the test's thread that passes SASL tokens between client and server.
public final class Conversation implements Loop, ServerMechanism.Context {
  public static final long NOW_MS = 1_800_000_000_000L;

  private final BlockingQueue<Runnable> mailbox = new LinkedBlockingQueue<>();

  /// The client's first token in the last login.
  public byte[] firstToken;

  /// The server's verdict, or the client's failure.
  public Object logIn(ClientMechanism client, ServerMechanism server) {
    ClientExchange asking =
        client.begin(new ClientMechanism.Context(this, null, null, "localhost"));
    ServerExchange judging = server.begin(this);
    firstToken = null;
    for (ServerExchange.Step verdict = new Challenge(new byte[0]); ; ) {
      if (verdict instanceof Refused || verdict instanceof Unavailable) {
        return verdict;
      }
      byte[] answer =
          verdict instanceof Accepted last ? last.token() : ((Challenge) verdict).token();
      ClientExchange.Step step = await(then -> asking.evaluate(answer, then));
      if (!(step instanceof Send(byte[] token))) {
        return step instanceof Done ? verdict : step;
      }
      firstToken = firstToken == null ? token : firstToken;
      verdict = await(then -> judging.evaluate(token, then));
    }
  }

  /// What a server says to a first token.
  public ServerExchange.Step ask(ServerMechanism server, byte[] token) {
    return await(then -> server.begin(this).evaluate(token, then));
  }

  public <T> T await(Consumer<Consumer<T>> call) {
    List<T> results = new ArrayList<>();
    call.accept(results::add);
    while (results.isEmpty()) {
      turn();
    }
    return results.getFirst();
  }

  /// Waits for the next message, and runs it.
  public void turn() {
    try {
      Objects.requireNonNull(mailbox.poll(30, TimeUnit.SECONDS), "nothing comes").run();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void check(Supplier<ServerExchange.Step> check, Consumer<ServerExchange.Step> then) {
    post(() -> then.accept(check.get()));
  }

  @Override
  public Loop loop() {
    return this;
  }

  @Override
  public Randomness randomness() {
    return () -> 0;
  }

  @Override
  public ScramUsers users() {
    return ScramUsers.none();
  }

  @Override
  public long wallMs() {
    return NOW_MS;
  }

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void post(Runnable message) {
    mailbox.add(message);
  }

  @Override
  public Timer after(long delayMs, Runnable task) {
    throw new AssertionError("a mechanism sets no timers");
  }

  @Override
  public void atTurnEnd(Runnable task) {
    post(task);
  }

  @Override
  public boolean current() {
    return true;
  }

  @Override
  public void requireCurrent() {}

  @Override
  public String name() {
    return "test";
  }
}
