package barnabas.coordinator.share;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.hold.HeldOffsets;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.schema.ShareGroupValue;
import barnabas.coordinator.schema.SharePage;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.ShareEvent;
import barnabas.coordinator.state.ShareGroup;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Stores the state of a share group's partitions for their leaders, and resets and deletes it for
/// administrators (ADR 27). Owned by the coordinator's loop.
///
/// A leader opens the state, which fences all earlier writers, and then writes its changes in
/// order. The coordinator does not look into the pages.
public final class ShareStates {
  private static final int LOADED_BYTES_MAX = 512 << 10;

  /// More than the bytes of a key and its record, without the group's id.
  private static final int RECORD_BYTES = 64;

  private static final int PROGRESS_VALUE_BYTES = 256;
  private static final int UTF8_BYTES_MAX = 3;

  private final CoordinatorContext context;
  private final ShareMembers members;
  private final HeldOffsets held;

  public ShareStates(CoordinatorContext context, ShareMembers members, HeldOffsets held) {
    this.held = held;
    this.context = context;
    this.members = members;
  }

  /// A part of a partition's state.
  ///
  /// @param more whether pages in later slots follow
  /// @param writeBytesMax the limit for the records of one write
  public record Loaded(
      ErrorCode error,
      ShareProgress progress,
      SortedMap<Integer, ByteBuffer> pages,
      boolean more,
      int writeBytesMax) {
    public static Loaded refused(ErrorCode error) {
      return new Loaded(error, ShareProgress.DEFAULT, new TreeMap<>(), false, 0);
    }
  }

  /// The result of a write.
  ///
  /// @param full whether the coordinator's memory is nearly used up, so that the state should not
  ///   grow
  public record Written(ErrorCode error, boolean full) {
    public static Written refused(ErrorCode error) {
      return new Written(error, false);
    }
  }

  /// A group's progress in its partitions.
  public record Described(
      @Nullable Refusal refusal, SortedMap<PartitionId, ShareProgress> partitions) {
    public static Described refused(ErrorCode error) {
      return new Described(new Refusal(error, ""), new TreeMap<>());
    }
  }

  /// A group's state in one partition.
  public record GroupPartition(String groupId, PartitionId id) {}

  /// Begins a new state epoch, and returns the progress with the first pages.
  public void open(
      String groupId, PartitionId partition, int leaderEpoch, Consumer<Loaded> answer) {
    ShareGroup group = context.stored().share(groupId);
    ShareProgress before = group == null ? null : group.progress().get(partition);
    TopicInfo topic = context.topics().withId(partition.topicId());
    if (group == null || topic == null || partition.index() >= topic.partitions()) {
      refuse(
          group == null ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.COORDINATOR_NOT_AVAILABLE,
          answer);
    } else if (before != null && before.leaderEpoch() > leaderEpoch) {
      refuse(ErrorCode.FENCED_LEADER_EPOCH, answer);
    } else if ((before == null && !context.memory().fitsStored(ShareGroup.PROGRESS_BYTES))
        || !purge(groupId, partition)) {
      refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, answer);
    } else {
      int count = firstPartitionCount(group, topic.id()).orElse(topic.partitions());
      ShareProgress progress =
          (before == null
                  ? begun(count, partition.index() >= count ? 0 : -1)
                  : withEpoch(before, before.leaderEpoch()))
              .withLeaderEpoch(leaderEpoch)
              .withStateEpoch(nextEpoch())
              .withSequence(0);
      context.submit(
          _ ->
              Decision.of(
                  List.of(new ShareEvent.Progress(partition, progress).of(groupId)),
                  loaded(progress, group.pages(partition))),
          answer,
          code -> answer.accept(Loaded.refused(code)));
      if (before == null) {
        held.implicitHoldsChanged();
      }
    }
  }

  /// Returns the pages after a slot.
  public void load(
      String groupId,
      PartitionId partition,
      long stateEpoch,
      int afterSlot,
      Consumer<Loaded> answer) {
    ShareGroup group = context.stored().share(groupId);
    ShareProgress progress = group == null ? null : group.progress().get(partition);
    if (group == null || progress == null || progress.stateEpoch() != stateEpoch) {
      refuse(ErrorCode.FENCED_STATE_EPOCH, answer);
    } else {
      context.answer(
          answer,
          loaded(progress, group.pages(partition).tailMap(afterSlot, false)),
          Loaded::refused);
    }
  }

  /// Stores a progress and pages atomically. A repeated write changes nothing, and one after a
  /// missing write is refused.
  ///
  /// @param pages by slot; one without bytes is removed. The coordinator keeps the buffers
  public void write(
      String groupId,
      PartitionId partition,
      ShareProgress progress,
      Map<Integer, ByteBuffer> pages,
      Consumer<Written> answer) {
    ShareGroup group = context.stored().share(groupId);
    ShareProgress before = group == null ? null : group.progress().get(partition);
    if (before == null
        || before.stateEpoch() != progress.stateEpoch()
        || progress.sequence() > before.sequence() + 1) {
      context.answer(answer, Written.refused(ErrorCode.FENCED_STATE_EPOCH), Written::refused);
      return;
    }
    List<GroupEvent> events = new ArrayList<>();
    if (progress.sequence() > before.sequence()) {
      pages.forEach(
          (slot, bytes) ->
              events.add(
                  new ShareEvent.Page(
                          partition,
                          slot,
                          bytes.hasRemaining() ? new SharePage(progress.stateEpoch(), bytes) : null)
                      .of(groupId)));
      events.add(new ShareEvent.Progress(partition, progress).of(groupId));
    }
    var written = new Written(ErrorCode.NONE, context.memory().isStoredNearlyFull());
    context.submit(
        _ -> Decision.of(events, written), answer, code -> answer.accept(Written.refused(code)));
  }

  public void describe(String groupId, Consumer<Described> answer) {
    ShareGroup group = context.stored().share(groupId);
    context.answer(
        answer,
        group == null
            ? new Described(members.notFound(groupId), new TreeMap<>())
            : new Described(null, new TreeMap<>(group.progress())),
        Described::refused);
  }

  /// The topics in which a group has state.
  public List<Uuid> topics(String groupId) {
    ShareGroup group = context.stored().share(groupId);
    return group == null
        ? List.of()
        : group.partitions().stream().map(PartitionId::topicId).distinct().toList();
  }

  /// The partitions whose dead letters are not all written.
  public List<GroupPartition> withDeadLetters() {
    List<GroupPartition> found = new ArrayList<>();
    for (var group : context.stored().shares().entrySet()) {
      for (var partition : group.getValue().progress().entrySet()) {
        if (partition.getValue().archiving() > 0) {
          found.add(new GroupPartition(group.getKey(), partition.getKey()));
        }
      }
    }
    return found;
  }

  /// Sets start offsets, and forgets the unfinished records. It creates the group if need be.
  ///
  /// @param restored for some of the partitions, the state of the records from that offset on
  /// @param leaderEpochs the present ones, by which a later leader notices lost records
  /// @param answer gets null on success
  public void reset(
      String groupId,
      SortedMap<PartitionId, Long> offsets,
      Map<PartitionId, RestoredState> restored,
      ToIntFunction<PartitionId> leaderEpochs,
      Consumer<@Nullable Refusal> answer) {
    ShareGroup group = context.stored().share(groupId);
    Refusal refusal = group == null && members.isFree(groupId) ? null : refusalToChange(groupId);
    long added =
        offsets.keySet().stream()
            .filter(each -> group == null || !group.progress().containsKey(each))
            .count();
    long pageBytes = restored.values().stream().mapToLong(RestoredState::heapBytes).sum();
    if (refusal == null
        && !context.memory().fitsStored(ShareGroup.PROGRESS_BYTES * added + pageBytes)) {
      refusal =
          new Refusal(
              ErrorCode.COORDINATOR_NOT_AVAILABLE,
              "The coordinator's memory limit for groups has been reached.");
    }
    if (refusal != null) {
      finish(refusal, answer);
      return;
    }
    List<ShareEvent> events = new ArrayList<>();
    if (group == null) {
      events.add(new ShareEvent.Group(new ShareGroupValue(1)));
    }
    offsets.forEach(
        (partition, offset) -> {
          if (context.topics().withId(partition.topicId()) != null) {
            // As in Kafka, the other partitions of a new topic are then read from their start.
            int count = firstPartitionCount(group, partition.topicId()).orElse(0);
            int epoch = leaderEpochs.applyAsInt(partition);
            ShareProgress reset = begun(count, offset);
            events.add(new ShareEvent.Progress(partition, withEpoch(reset, epoch)));
            if (restored.get(partition) instanceof RestoredState state) {
              events.addAll(state.eventsAfter(partition, reset, epoch));
            }
          }
        });
    change(groupId, events, offsets.keySet(), afterRevocation(groupId, answer));
  }

  /// Deletes the state in some topics.
  ///
  /// @param answer gets null on success
  public void delete(String groupId, Predicate<Uuid> topics, Consumer<@Nullable Refusal> answer) {
    Refusal refusal = refusalToChange(groupId);
    if (refusal == null) {
      remove(groupId, topics, List.of(), afterRevocation(groupId, answer));
    } else {
      finish(refusal, answer);
    }
  }

  /// Deletes a share group.
  public void deleteGroup(String groupId, Consumer<ErrorCode> answer) {
    Consumer<@Nullable Refusal> done =
        result -> answer.accept(result == null ? ErrorCode.NONE : result.code());
    Refusal refusal = refusalToChange(groupId);
    if (refusal == null) {
      remove(groupId, _ -> true, List.of(new ShareEvent.Group(null)), done);
    } else {
      finish(refusal, done);
    }
  }

  /// Deletes the state in topics that no longer exist. A failure leaves it for the next call.
  public void removeDeletedTopics() {
    for (String groupId : context.stored().shares().keySet()) {
      if (context.stored().share(groupId) != null) {
        remove(groupId, context.topics()::isDeleted, List.of(), _ -> {});
      }
    }
  }

  private Consumer<@Nullable Refusal> afterRevocation(
      String groupId, Consumer<@Nullable Refusal> answer) {
    return held.afterChange(
        groupId, answer, code -> new Refusal(code, "A leader of the topic has not answered."));
  }

  private void remove(
      String groupId,
      Predicate<Uuid> topics,
      List<ShareEvent> last,
      Consumer<@Nullable Refusal> answer) {
    List<PartitionId> gone =
        requireNonNull(context.stored().share(groupId)).partitions().stream()
            .filter(each -> topics.test(each.topicId()))
            .toList();
    List<ShareEvent> events = new ArrayList<>();
    gone.forEach(partition -> events.add(new ShareEvent.Progress(partition, null)));
    events.addAll(last);
    change(groupId, events, gone, answer);
  }

  /// Appends events, and then removes the pages that they have made invalid.
  private void change(
      String groupId,
      List<ShareEvent> events,
      Collection<PartitionId> partitions,
      Consumer<@Nullable Refusal> answer) {
    boolean appended =
        append(groupId, events) && partitions.stream().allMatch(each -> purge(groupId, each));
    if (!events.isEmpty()) {
      held.implicitHoldsChanged();
    }
    finish(
        appended
            ? null
            : new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "The change could not be stored."),
        answer);
  }

  private boolean purge(String groupId, PartitionId partition) {
    ShareGroup group = context.stored().share(groupId);
    if (group == null) {
      return true;
    }
    ShareProgress progress = group.progress().get(partition);
    List<ShareEvent> removals = new ArrayList<>();
    group
        .pages(partition)
        .forEach(
            (slot, page) -> {
              if (progress == null || page.stateEpoch() < progress.resetEpoch()) {
                removals.add(new ShareEvent.Page(partition, slot, null));
              }
            });
    return append(groupId, removals);
  }

  /// Appends in batches that fit into the log, up to the first that is refused.
  private boolean append(String groupId, List<ShareEvent> events) {
    int pageBytesMax =
        events.stream()
            .mapToInt(
                each ->
                    each instanceof ShareEvent.Page(_, _, var page) && page != null
                        ? page.entries().remaining()
                        : 0)
            .max()
            .orElse(0);
    int batchMax =
        Math.max(
            1,
            context.settings().batchBytesMax()
                / (recordBytes(groupId) + PROGRESS_VALUE_BYTES + pageBytesMax));
    for (int from = 0; from < events.size(); from += batchMax) {
      List<GroupEvent> batch =
          events.subList(from, Math.min(events.size(), from + batchMax)).stream()
              .map(event -> event.of(groupId))
              .toList();
      if (context.submit(_ -> Decision.of(batch, true), _ -> {}, _ -> {}) == null) {
        return false;
      }
    }
    return true;
  }

  /// The number of records below the next offset that are not finished.
  public static long unfinished(ShareProgress progress) {
    return (long) progress.ready()
        + progress.delayed()
        + progress.blocked()
        + progress.acquired()
        + progress.archiving();
  }

  /// An upper bound of what a record of this group takes in a batch, besides its value.
  public static int recordBytes(String groupId) {
    return RECORD_BYTES + UTF8_BYTES_MAX * groupId.length();
  }

  private @Nullable Refusal refusalToChange(String groupId) {
    ShareGroup group = context.stored().share(groupId);
    if (group == null) {
      return members.notFound(groupId);
    }
    return group.members().isEmpty()
        ? null
        : new Refusal(ErrorCode.NON_EMPTY_GROUP, "The group is not empty.");
  }

  private void finish(@Nullable Refusal refusal, Consumer<@Nullable Refusal> answer) {
    context.submit(
        _ -> Decision.answer(true),
        _ -> answer.accept(refusal),
        code -> answer.accept(new Refusal(code, "")));
  }

  private void refuse(ErrorCode error, Consumer<Loaded> answer) {
    context.answer(answer, Loaded.refused(error), Loaded::refused);
  }

  /// The topic's partitions when the group first read it; empty if the group has no state in it.
  /// Later partitions are read from their start.
  private static OptionalInt firstPartitionCount(@Nullable ShareGroup group, Uuid topicId) {
    return group == null
        ? OptionalInt.empty()
        : group
            .progress()
            .subMap(new PartitionId(topicId, 0), new PartitionId(topicId, Integer.MAX_VALUE))
            .values()
            .stream()
            .mapToInt(ShareProgress::partitionCount)
            .findFirst();
  }

  /// Completes a position without epochs, from a reset or from release 0.3.
  ///
  /// @param leaderEpoch no record before the position is newer
  static ShareProgress withEpoch(ShareProgress stored, int leaderEpoch) {
    return stored.epochs().isEmpty() && leaderEpoch >= 0 && stored.nextOffset() > 0
        ? stored.withEpochs(List.of(new ShareProgress.ShareEpoch(leaderEpoch, stored.nextOffset())))
        : stored;
  }

  private ShareProgress begun(int partitionCount, long offset) {
    return ShareProgress.DEFAULT
        .withStateEpoch(nextEpoch())
        .withResetEpoch(nextEpoch())
        .withPartitionCount(partitionCount)
        .withStartOffset(offset)
        .withNextOffset(offset);
  }

  /// The log's end is above all earlier epochs, even those of a state that was deleted.
  private long nextEpoch() {
    return context.engine().endOffset() + 1;
  }

  private Loaded loaded(ShareProgress progress, SortedMap<Integer, SharePage> pages) {
    SortedMap<Integer, ByteBuffer> part = new TreeMap<>();
    int bytes = 0;
    var left = pages.entrySet().iterator();
    while (left.hasNext() && bytes < LOADED_BYTES_MAX) {
      Map.Entry<Integer, SharePage> page = left.next();
      part.put(page.getKey(), page.getValue().entries().duplicate());
      bytes += RECORD_BYTES + page.getValue().entries().remaining();
    }
    return new Loaded(
        ErrorCode.NONE, progress, part, left.hasNext(), context.settings().batchBytesMax());
  }
}
