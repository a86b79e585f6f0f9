package barnabas.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.Certificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Caches the identities of credentials, since checking a password takes milliseconds. Wrong ones
/// are not cached, so that each is audited and delayed. Thread-safe.
public final class LoginCache implements CredentialCheck<String> {
  private final CredentialCheck<String> broker;
  private final DecisionCache<Key, String> principals;

  private record Key(
      InetAddress host,
      String user,
      String digest,
      @Nullable Certificate certificate,
      boolean audited) {}

  public LoginCache(CredentialCheck<String> broker, LongSupplier nanos) {
    this.broker = broker;
    this.principals =
        new DecisionCache<>(nanos, (key, identity) -> key.user.length() + identity.length());
  }

  /// An audited login answers a session's later checks, but such a check never hides a login from
  /// the audit log.
  @Override
  public @Nullable String login(InetSocketAddress from, Credentials given, boolean audited) {
    String known = audited ? null : principals.find(key(from, given, true));
    return known != null
        ? known
        : principals.findOrAsk(key(from, given, audited), () -> broker.login(from, given, audited));
  }

  /// Only a digest of the password is kept and compared.
  private static Key key(InetSocketAddress from, Credentials given, boolean audited) {
    try {
      byte[] password = given.password().reveal().getBytes(UTF_8);
      String digest =
          HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
      return new Key(from.getAddress(), given.user(), digest, given.certificate(), audited);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
