package barnabas.broker;

import barnabas.metadata.Metadata;
import barnabas.metadata.command.QuorumRequest.AddVoter;
import barnabas.metadata.config.Verdict;
import barnabas.quorum.Quorum;
import barnabas.quorum.raft.Voter;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import barnabas.world.Network;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a controller a voter if `controller.quorum.auto.join.enable` is set (KIP-853). It does so
/// once after each start, so a running node can be removed. Owned by the quorum's loop.
final class AutoJoin {
  private static final Logger LOG = LoggerFactory.getLogger(AutoJoin.class);
  private static final int TIMEOUT_MS = 10_000;
  private static final long RETRY_MS = 250;

  private final Loop loop;
  private final Quorum quorum;
  private final Metadata metadata;
  private final int nodeId;
  private String logged = "";
  private boolean stopped;

  AutoJoin(Loop loop, Quorum quorum, Metadata metadata, int nodeId) {
    this.loop = loop;
    this.quorum = quorum;
    this.metadata = metadata;
    this.nodeId = nodeId;
  }

  /// Called once the node has caught up with the metadata.
  void request() {
    Voter self = quorum.self();
    Network.Address address = self.address();
    // The leader moves the vote of a node's lost disk to its new one without a request.
    if (stopped || address == null || quorum.membership().voters().contains(nodeId)) {
      return;
    }
    var request = new AddVoter(nodeId, self.key().directoryId(), self.listener(), address);
    metadata.submit(request, TIMEOUT_MS, this::answered);
  }

  void stop() {
    stopped = true;
  }

  private void answered(Verdict verdict) {
    if (!verdict.refused() || verdict.code() == ErrorCode.DUPLICATE_VOTER || stopped) {
      return;
    }
    String reason = String.valueOf(verdict.message());
    if (!reason.equals(logged)) {
      logged = reason;
      LOG.info("node {} is not a voter yet, retrying: {}", nodeId, reason);
    }
    loop.after(RETRY_MS, this::request);
  }
}
