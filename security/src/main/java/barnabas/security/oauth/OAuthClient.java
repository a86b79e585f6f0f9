package barnabas.security.oauth;

import barnabas.auth.ClientExchange;
import barnabas.auth.ClientExchange.Done;
import barnabas.auth.ClientExchange.Failed;
import barnabas.auth.ClientExchange.Send;
import barnabas.auth.ClientMechanism;
import barnabas.auth.Secret;
import barnabas.security.provider.Denial;
import barnabas.security.provider.Renewed;
import barnabas.world.Outcome;
import java.util.function.Consumer;

/// The client's end of OAUTHBEARER.
final class OAuthClient implements ClientMechanism {
  private final Renewed<Secret> tokens;
  private final String extensions;

  OAuthClient(Renewed<Secret> tokens, String extensions) {
    this.tokens = tokens;
    this.extensions = extensions;
  }

  @Override
  public String name() {
    return OAuth.NAME;
  }

  @Override
  public ClientExchange begin(Context context) {
    return new ClientExchange() {
      private boolean sent;

      @Override
      public void evaluate(byte[] challenge, Consumer<Step> then) {
        if (sent) {
          then.accept(
              challenge.length == 0
                  ? new Done()
                  : new Failed("the server refuses the token", false));
          return;
        }
        sent = true;
        tokens.obtain(
            context.loop(),
            Outcome.of(
                token -> then.accept(new Send(BearerMessage.encode(token, extensions))),
                cause -> then.accept(Denial.failedBy(cause))));
      }
    };
  }
}
