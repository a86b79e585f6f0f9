package barnabas.broker;

import barnabas.auth.TokenKey;
import barnabas.broker.shard.Shard;
import barnabas.metadata.command.RemoveExpiredTokens;
import barnabas.metadata.image.Configs;

/// Periodically has the controller remove expired delegation tokens. Every node with a secret key
/// does so, since the controller need not have one. Runs on the node's first loop.
record TokenExpiry(Node node, Shard shard) {
  private static final int TIMEOUT_MS = 30_000;

  /// Keeps a timer's deadline from overflowing.
  private static final long INTERVAL_MS_MAX = Integer.MAX_VALUE;

  static void start(Node node) {
    if (TokenKey.of(node.settings().configs().fixed()) != null) {
      var expiry = new TokenExpiry(node, node.shards().getFirst());
      expiry.shard.loop().post(expiry::check);
    }
  }

  private void check() {
    if (node.watches().isStopped()) {
      return;
    }
    long nowMs = shard.loop().wallMs();
    if (shard.image().users().tokens().all().anyMatch(token -> token.hasExpired(nowMs))) {
      // After a failure, the next check tries again.
      node.submit(new RemoveExpiredTokens(nowMs), TIMEOUT_MS, _ -> {});
    }
    Configs configs = node.settings().configs();
    long intervalMs =
        configs.brokerNumber(shard.image(), "delegation.token.expiry.check.interval.ms");
    shard.loop().after(Math.min(intervalMs, INTERVAL_MS_MAX), this::check);
  }
}
