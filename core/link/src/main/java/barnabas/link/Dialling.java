package barnabas.link;

import barnabas.auth.ClientMechanism;
import barnabas.world.Certificate;
import barnabas.world.Network;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a node shows when it dials other nodes' listeners of one name. Shared by all loops.
///
/// @param currentLogin gives the login as it is now; null if the listener has no SASL
/// @param tls null if it has none
/// @param certificate gives the node's as it is now; null only if the listener asks for none
public record Dialling(
    Supplier<@Nullable ClientMechanism> currentLogin,
    @Nullable Network tls,
    Supplier<@Nullable Certificate> certificate) {
  public static final Dialling PLAIN = new Dialling(() -> null, null, () -> null);

  /// For a login that never changes.
  public Dialling(
      @Nullable Network tls,
      @Nullable ClientMechanism login,
      Supplier<@Nullable Certificate> certificate) {
    this(() -> login, tls, certificate);
  }

  public @Nullable ClientMechanism login() {
    return currentLogin.get();
  }

  public boolean isPlain() {
    return tls == null && login() == null;
  }
}
