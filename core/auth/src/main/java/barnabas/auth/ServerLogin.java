package barnabas.auth;

import barnabas.auth.ServerExchange.Challenge;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Step;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One server-side SASL authentication. Enforces the limits common to all mechanisms: tokens are
/// few and small, and arrive one at a time. Owned by the connection's loop.
///
/// The caller enforces the timeout. The caller also audits a failure at once, in case the client
/// disconnects, and waits [ListenerSecurity.Limits#failureDelayMs] before it responds.
public final class ServerLogin {
  static final int TOKENS_MAX = 8;

  private final LoginContext logins;
  private final ListenerSecurity.Limits limits;
  private final String host;
  private final ServerExchange exchange;
  private LoginContext.@Nullable Check pending;
  private int tokens;
  private boolean expectsToken = true;
  private boolean closed;

  ServerLogin(
      LoginContext logins, ServerMechanism mechanism, ListenerSecurity.Limits limits, String host) {
    this.logins = logins;
    this.limits = limits;
    this.host = host;
    this.exchange = mechanism.begin(new MechanismContext());
  }

  /// Evaluates the client's next token.
  ///
  /// @param then called on the loop, possibly before this returns; not once this is closed
  public void evaluate(byte[] token, Consumer<Step> then) {
    String fault = fault(token);
    if (fault != null) {
      close();
      then.accept(new Refused("", fault));
      return;
    }
    tokens++;
    expectsToken = false;
    exchange.evaluate(
        token,
        step -> {
          if (!closed) {
            expectsToken = step instanceof Challenge;
            then.accept(step);
          }
        });
  }

  /// Abandons the authentication and cancels its pending check.
  public void close() {
    closed = true;
    expectsToken = false;
    if (pending != null) {
      logins.withdraw(pending);
    }
  }

  private @Nullable String fault(byte[] token) {
    if (!expectsToken) {
      return "unexpected SASL token";
    }
    if (token.length > limits.frameBytesMax()) {
      return "the SASL token has "
          + token.length
          + " bytes, more than sasl.server.max.receive.size";
    }
    return tokens == TOKENS_MAX ? "more than " + TOKENS_MAX + " tokens" : null;
  }

  private final class MechanismContext implements ServerMechanism.Context {
    @Override
    public Loop loop() {
      return logins.loop();
    }

    @Override
    public Randomness randomness() {
      return logins.randomness();
    }

    @Override
    public ScramUsers users() {
      return logins.users();
    }

    @Override
    public @Nullable TokenKey tokenKey() {
      return logins.tokenKey();
    }

    @Override
    public void check(Supplier<Step> check, Consumer<Step> then) {
      if (!closed) {
        pending = new LoginContext.Check(host, check, then);
        logins.add(pending);
      }
    }
  }
}
