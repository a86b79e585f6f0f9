package barnabas.copy.rebuild;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.replica.remote.OwnerTokens;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.List;

/// Finds out whether the owner of a store still runs, by watching its tokens.
final class OwnerActivity {
  private OwnerActivity() {}

  /// Waits for as long as a running owner would take to renew twice.
  ///
  /// @throws ToolFailure if it does
  static void requireStopped(ObjectStore store, OwnerTokens tokens, Endpoint target, String remedy)
      throws IOException {
    OwnerTokens.Listing before = tokens.read(store);
    if (before.tokens().isEmpty()) {
      return;
    }
    target.pause(before.silenceMs());
    OwnerTokens.Listing after = tokens.read(store);
    if (!before.tokens().containsAll(after.tokens())) {
      List<String> addresses = after.newest().addresses();
      throw new ToolFailure(
          "the owner of the store still runs%s; %s"
              .formatted(addresses.isEmpty() ? "" : ", at " + Names.list(addresses), remedy));
    }
  }
}
