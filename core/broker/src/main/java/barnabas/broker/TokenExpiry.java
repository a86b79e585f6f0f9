package barnabas.broker;

import barnabas.auth.TokenKey;
import barnabas.broker.measure.NodeMonitors;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.metadata.command.RemoveExpiredTokens;
import barnabas.metadata.image.Configs;

/// Periodically has the controller remove expired delegation tokens. Every node with a secret key
/// does so, since the controller need not have one. Runs on the node's first loop.
record TokenExpiry(
    Shard shard, Configs configs, ControllerClient controller, NodeMonitors monitors) {
  private static final int TIMEOUT_MS = 30_000;

  /// Keeps a timer's deadline from overflowing.
  private static final long INTERVAL_MS_MAX = Integer.MAX_VALUE;

  void start() {
    if (TokenKey.of(configs.fixed()) != null) {
      shard.loop().post(this::check);
    }
  }

  private void check() {
    if (monitors.isStopped()) {
      return;
    }
    long nowMs = shard.loop().wallMs();
    if (shard.image().users().tokens().all().anyMatch(token -> token.hasExpired(nowMs))) {
      // After a failure, the next check tries again.
      controller.submit(new RemoveExpiredTokens(nowMs), TIMEOUT_MS, _ -> {});
    }
    long intervalMs =
        configs.brokerNumber(shard.image(), "delegation.token.expiry.check.interval.ms");
    shard.loop().after(Math.min(intervalMs, INTERVAL_MS_MAX), this::check);
  }
}
