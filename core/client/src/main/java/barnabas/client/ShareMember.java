package barnabas.client;

import static java.util.Objects.requireNonNullElse;

import barnabas.wire.ErrorCode;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.ShareGroupHeartbeatResponse;
import barnabas.wire.ShareGroupHeartbeatResponse.TopicPartitions;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Membership of a share group (KIP-932), with one heartbeat in flight at a time. Owned by its
/// consumer.
final class ShareMember {
  private static final Logger log = LoggerFactory.getLogger(ShareMember.class);
  private static final int JOINS = 0;
  private static final int LEAVES = -1;

  private final Cluster cluster;
  private final CoordinatorLink coordinator;
  private final String id;
  private final Runnable assigned;
  private final BiConsumer<ErrorCode, String> failed;
  private List<String> topics = List.of();
  private List<TopicPartitions> assignment = List.of();
  private int epoch = JOINS;
  private int failures;
  private boolean asking;

  /// Whether the next heartbeat must carry the subscription.
  private boolean unsure;

  private boolean left;
  private Loop.Timer timer = Loop.Timer.NONE;

  /// @param failed gets the errors that a retry does not cure; it retries anyway
  ShareMember(
      Cluster cluster,
      String groupId,
      String id,
      Runnable assigned,
      BiConsumer<ErrorCode, String> failed) {
    this.cluster = cluster;
    this.coordinator = new CoordinatorLink(cluster, groupId);
    this.id = id;
    this.assigned = assigned;
    this.failed = failed;
  }

  List<TopicPartitions> assignment() {
    return assignment;
  }

  void subscribe(List<String> names) {
    topics = names;
    unsure = true;
    if (!asking && !left) {
      beat();
    }
  }

  void leave(Runnable done) {
    left = true;
    timer.cancel();
    if (topics.isEmpty()) {
      done.run();
    } else {
      send(request().withMemberEpoch(LEAVES), Reply.of(_ -> done.run(), (_, _) -> done.run()));
    }
  }

  private void beat() {
    timer.cancel();
    var request = request().withSubscribedTopicNames(unsure || epoch == JOINS ? topics : null);
    asking = true;
    unsure = false;
    send(request, Reply.of(this::answered, this::refused));
  }

  private ShareGroupHeartbeatRequest request() {
    return new ShareGroupHeartbeatRequest(coordinator.key(), id, epoch, null, null);
  }

  private void send(ShareGroupHeartbeatRequest request, Reply<ShareGroupHeartbeatResponse> reply) {
    coordinator.send(
        cluster.call(request, ShareGroupHeartbeatResponse.class), _ -> ErrorCode.NONE, reply);
  }

  private void answered(ShareGroupHeartbeatResponse response) {
    ErrorCode code = ErrorCode.of(response.errorCode());
    if (code != ErrorCode.NONE) {
      coordinator.forgetIfWrong(code);
      refused(code, requireNonNullElse(response.errorMessage(), code + " from the coordinator"));
      return;
    }
    asking = false;
    failures = 0;
    epoch = response.memberEpoch();
    beatIn(unsure ? 0 : Math.max(1, response.heartbeatIntervalMs()));
    if (response.assignment() instanceof ShareGroupHeartbeatResponse.Assignment given && !left) {
      assignment = given.topicPartitions();
      assigned.run();
    }
  }

  private void refused(ErrorCode code, String message) {
    log.debug("share group {}: {} ({})", coordinator.key(), code, message);
    boolean expelled =
        epoch != JOINS
            && (code == ErrorCode.UNKNOWN_MEMBER_ID
                || code == ErrorCode.FENCED_MEMBER_EPOCH
                || code == ErrorCode.GROUP_ID_NOT_FOUND);
    asking = false;
    unsure = true;
    epoch = expelled ? JOINS : epoch;
    beatIn(expelled ? 0 : cluster.settings().retryBackoffMs(++failures));
    if (!expelled && !left && !Retrying.isRetriable(code)) {
      failed.accept(code, message);
    }
  }

  private void beatIn(long delayMs) {
    if (!left) {
      timer = cluster.loop().after(delayMs, this::beat);
    }
  }
}
