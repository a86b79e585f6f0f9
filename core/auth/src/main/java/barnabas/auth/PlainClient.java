package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Consumer;

/// The client side of SASL/PLAIN (RFC 4616). The password is sent in clear text.
public record PlainClient(String user, Secret password) implements ClientMechanism {

  @Override
  public String name() {
    return PlainServer.NAME;
  }

  @Override
  public ClientExchange begin(Context context) {
    return new ClientExchange() {
      private boolean sent;

      @Override
      public void evaluate(byte[] challenge, Consumer<Step> then) {
        if (sent) {
          then.accept(new Done());
        } else {
          sent = true;
          then.accept(new Send(("\0" + user + "\0" + password.reveal()).getBytes(UTF_8)));
        }
      }
    };
  }
}
