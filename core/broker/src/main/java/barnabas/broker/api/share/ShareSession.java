package barnabas.broker.api.share;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.session.Attachment;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.broker.share.Holder;
import barnabas.broker.share.SharePartition;
import barnabas.broker.share.SharePartitions;
import barnabas.broker.share.ShareSettings;
import barnabas.coordinator.state.GroupIds;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member's share session with this broker: its partitions, and the epoch of its next request. It
/// ends with its connection. Owned by that connection's loop.
final class ShareSession implements Attachment {
  static final int OPENS = 0;
  static final int CLOSES = -1;

  private static final int FIRST_KEYS_MAX = 10;

  final String groupId;
  final Holder holder;

  private final Set<PartitionId> partitions = new LinkedHashSet<>();

  /// The partitions that have delivered records, including those that it has forgotten since.
  private final Set<PartitionId> delivering = new TreeSet<>();

  private SharePartitions home;
  private int nextEpoch = 1;
  private @Nullable ClusterImage lockImage;
  private int lockMs;
  private int rotation;
  private int keysMax = FIRST_KEYS_MAX;
  private boolean closed;
  private boolean ended;

  ShareSession(SharePartitions home, String groupId, Holder holder) {
    this.home = home;
    this.groupId = groupId;
    this.holder = holder;
    home.countSessions(1);
  }

  /// Finds the session of a request that does not open one, and advances its epoch.
  ///
  /// @return null if the request was refused
  static @Nullable ShareSession continued(
      RequestContext context, String groupId, String memberId, int epoch) {
    ShareSession session = context.session().attachments().find(ShareSession.class);
    if (session == null
        || !session.groupId.equals(groupId)
        || !session.holder.memberId().equals(memberId)) {
      context.fail(ErrorCode.SHARE_SESSION_NOT_FOUND, "This connection has no such share session.");
      return null;
    } else if (epoch != CLOSES && epoch != session.nextEpoch) {
      context.fail(
          ErrorCode.INVALID_SHARE_SESSION_EPOCH,
          "The share session's next epoch is " + session.nextEpoch + ".");
      return null;
    }
    session.nextEpoch = session.nextEpoch == Integer.MAX_VALUE ? 1 : session.nextEpoch + 1;
    return session;
  }

  /// Refuses a request that names no group or member, or whose client may not read the group.
  ///
  /// @return whether it was refused
  static boolean refuses(
      RequestContext context, @Nullable String groupId, @Nullable String memberId) {
    if (groupId != null && context.refusedWithout(Operation.READ, Resource.group(groupId))) {
      return true;
    }
    boolean invalid =
        groupId == null
            || groupId.isEmpty()
            || memberId == null
            || !GroupIds.isValidMemberId(memberId);
    if (invalid) {
      context.fail(
          ErrorCode.INVALID_REQUEST, "The group id or the member id is missing or too long.");
    }
    return invalid;
  }

  /// @return whether the partition is new in it
  boolean add(PartitionId partition) {
    boolean added = partitions.add(partition);
    if (added) {
      home.shard().fetchLimits().grows(1);
    }
    return added;
  }

  void forget(Collection<PartitionId> gone) {
    int before = partitions.size();
    gone.forEach(partitions::remove);
    if (partitions.size() < before) {
      home.shard().fetchLimits().grows(partitions.size() - before);
    }
  }

  /// Whether the loop's sessions have too many partitions.
  boolean isTooLarge() {
    return !home.shard().fetchLimits().grows(0);
  }

  /// Its partitions, each time from the next one, so that none is starved.
  List<PartitionId> rotated() {
    List<PartitionId> order = new ArrayList<>(partitions);
    rotation = order.isEmpty() ? 0 : (rotation + 1) % order.size();
    Collections.rotate(order, -rotation);
    return order;
  }

  /// The group's lock duration, which every response reports.
  int lockMs(ApiContext apis) {
    ClusterImage image = apis.shard().image();
    if (image != lockImage) {
      lockImage = image;
      lockMs = ShareSettings.lockMs(apis.configs(), image, groupId);
    }
    return lockMs;
  }

  /// The most ordered records of a partition in one response. It starts low and doubles with each
  /// response, so that the first member to join does not take all keys.
  int keysMax() {
    return keysMax;
  }

  void raiseKeysMax() {
    keysMax = (int) Math.min(2L * keysMax, Integer.MAX_VALUE);
  }

  void delivered(PartitionId partition) {
    delivering.add(partition);
  }

  boolean hasEnded() {
    return ended;
  }

  /// Ends it at its member's request.
  void close(RequestContext context) {
    closed = true;
    context.session().attachments().detach(ShareSession.class);
  }

  @Override
  public void detached() {
    ended = true;
    leave();
    Shard shard = home.shard();
    boolean byMember = closed;
    for (PartitionId id : delivering) {
      Shard owner = shard.owner(id.topicId(), id.index());
      SharePartitions there = home.of(owner);
      shard.send(
          owner,
          () -> {
            if (there.find(groupId, id) instanceof SharePartition partition) {
              partition.release(holder, byMember);
            }
          });
    }
  }

  @Override
  public void leave() {
    home.countSessions(-1);
    home.shard().fetchLimits().grows(-partitions.size());
  }

  @Override
  public boolean arrive(int loop) {
    home = home.of(home.shard().shards().get(loop));
    home.countSessions(1);
    home.shard().fetchLimits().grows(partitions.size());
    return true;
  }
}
