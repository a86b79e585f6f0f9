package barnabas.coordinator.hold;

import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.ShareGroup;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.SqlNames;
import barnabas.wire.Uuid;
import barnabas.world.Countdown;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Releases the offsets of holds to the partitions' leaders, and revokes them when a group moves
/// back. Owned by the coordinator's loop.
///
/// A leader may delete the records before a released offset at any time. So a change that puts a
/// group before that offset is acknowledged only after the leader has confirmed the revocation. A
/// commit that moves forward needs no message.
public final class HeldOffsets {
  private final CoordinatorContext context;
  private final HoldLink link;
  private final Map<Key, Released> released = new HashMap<>();

  /// At this size, the releases of former holds are dropped.
  private int pruneSize;

  public HeldOffsets(CoordinatorContext context, HoldLink link) {
    this.context = context;
    this.link = link;
  }

  /// Forgets the releases. The next load assumes that an earlier coordinator has released any
  /// offset.
  public void drop() {
    released.clear();
  }

  /// Answers a poll with a group's position in each partition, once those are committed.
  public void release(
      String groupId,
      Uuid topicId,
      Consumer<List<HeldPosition>> answer,
      Consumer<ErrorCode> refused) {
    if (!(context.topics().withId(topicId) instanceof TopicInfo topic)) {
      refused.accept(ErrorCode.UNKNOWN_TOPIC_ID);
      return;
    }
    List<HeldPosition> positions =
        IntStream.range(0, topic.partitions())
            .mapToObj(index -> HeldPosition.of(context.stored(), groupId, topic, index))
            .toList();
    released(groupId, topic).add(positions);
    if (isQuery(groupId) && !implicitTopics(groupId).contains(topicId)) {
      // Its offsets were deleted, or have expired.
      link.implicitHoldsChanged();
    }
    context.submit(_ -> Decision.answer(positions), answer, refused);
  }

  /// Delays the answer to a commit until no leader can delete beyond its offsets.
  public <A> Consumer<A> afterCommit(
      OffsetCommitRequest request, Consumer<A> answer, Function<ErrorCode, A> refused) {
    String groupId = request.groupId();
    List<Scope> scopes = new ArrayList<>(0);
    boolean beginsHold = false;
    for (OffsetCommitRequest.OffsetCommitRequestTopic each : request.topics()) {
      if (held(groupId, context.topics().named(each.name())) instanceof TopicInfo topic) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        each.partitions()
            .forEach(p -> offsets.merge(p.partitionIndex(), p.committedOffset(), Math::min));
        scopes.add(new Scope(topic, offsets));
      } else {
        beginsHold |= isQuery(groupId);
      }
    }
    Consumer<A> then = beginsHold ? reviewing(answer) : answer;
    return scopes.isEmpty() ? then : delayed(groupId, scopes, then, refused);
  }

  /// The same for a reset or a deletion, which may change any of the group's offsets. To be called
  /// before that change.
  public <A extends @Nullable Object> Consumer<A> afterChange(
      String groupId, Consumer<A> answer, Function<ErrorCode, A> refused) {
    Stream<Uuid> ofQueue =
        context.stored().share(groupId) instanceof ShareGroup share
            ? share.partitions().stream().map(each -> each.topicId())
            : Stream.empty();
    // A repeated deletion finds no offsets, but its first attempt may have revoked nothing.
    Stream<Uuid> ofReleases =
        released.keySet().stream().filter(each -> each.groupId.equals(groupId)).map(Key::topicId);
    List<Scope> scopes =
        Stream.concat(
                context.stored().offsets(groupId).topics().stream().map(context.topics()::named),
                Stream.concat(ofQueue, ofReleases).distinct().map(context.topics()::withId))
            .flatMap(each -> Stream.ofNullable(held(groupId, each)))
            .distinct()
            .sorted(Comparator.comparing(TopicInfo::name))
            .map(
                topic ->
                    Scope.fromStart(topic, IntStream.range(0, topic.partitions()).boxed().toList()))
            .toList();
    return delayed(groupId, scopes, answer, refused);
  }

  /// See [HoldLink#findStartOffsets]. For partitions in which a group has no offset, and so no
  /// release may be left.
  void findStartOffsets(
      String groupId,
      TopicInfo topic,
      SortedSet<Integer> partitions,
      Consumer<Map<Integer, Long>> found,
      Runnable failed) {
    revoke(
        groupId,
        List.of(Scope.fromStart(topic, partitions)),
        () -> link.findStartOffsets(topic.id(), partitions, found, failed),
        failed);
  }

  /// The groups that hold their topics without a config: queues and SQL queries.
  public List<String> implicitGroups() {
    return Stream.concat(
            context.stored().shares().keySet().stream(),
            context.stored().groupsWithOffsets(SqlNames.GROUP_PREFIX).stream())
        .toList();
  }

  /// The topics that a group holds without a config.
  public List<Uuid> implicitTopics(String groupId) {
    if (context.stored().share(groupId) instanceof ShareGroup share) {
      return share.partitions().stream().map(PartitionId::topicId).distinct().toList();
    }
    return isQuery(groupId)
        ? context.stored().offsets(groupId).topics().stream()
            .flatMap(name -> Stream.ofNullable(context.topics().named(name)))
            .map(TopicInfo::id)
            .toList()
        : List.of();
  }

  /// See [HoldLink#implicitHoldsChanged].
  public void implicitHoldsChanged() {
    link.implicitHoldsChanged();
  }

  /// Whether a group is that of a SQL query.
  public static boolean isQuery(String groupId) {
    return groupId.startsWith(SqlNames.GROUP_PREFIX);
  }

  private <A> Consumer<A> reviewing(Consumer<A> answer) {
    return given -> {
      link.implicitHoldsChanged();
      answer.accept(given);
    };
  }

  private @Nullable TopicInfo held(String groupId, @Nullable TopicInfo topic) {
    return topic != null && context.topics().isHeldBy(topic.name(), groupId) ? topic : null;
  }

  private <A extends @Nullable Object> Consumer<A> delayed(
      String groupId, List<Scope> scopes, Consumer<A> answer, Function<ErrorCode, A> refused) {
    return given ->
        revoke(
            groupId,
            scopes,
            () -> answer.accept(given),
            () -> answer.accept(refused.apply(ErrorCode.COORDINATOR_NOT_AVAILABLE)));
  }

  /// Revokes the releases beyond the offsets that are being acknowledged, in all topics at once.
  /// The stored offsets can't tell: they include later changes, which a failure may still undo.
  private void revoke(String groupId, List<Scope> scopes, Runnable done, Runnable failed) {
    var calls = new Countdown(scopes.size(), done);
    for (Scope scope : scopes) {
      Released told = released(groupId, scope.topic);
      SortedSet<Integer> behind = new TreeSet<>();
      scope.offsets.forEach(
          (index, offset) -> {
            if (told.exceeds(index, offset)) {
              behind.add(index);
            }
          });
      if (behind.isEmpty()) {
        calls.arrived();
      } else {
        long count = told.count;
        link.revoke(
            scope.topic.id(),
            behind,
            () -> {
              told.revoked(behind, count);
              calls.arrived();
            },
            () -> calls.fail(failed));
      }
    }
  }

  private Released released(String groupId, TopicInfo topic) {
    var key = new Key(groupId, topic.id());
    if (released.size() >= pruneSize) {
      released
          .keySet()
          .removeIf(each -> held(each.groupId, context.topics().withId(each.topicId)) == null);
      pruneSize = 2 * released.size() + 1;
    }
    return released.computeIfAbsent(key, _ -> new Released()).of(topic.partitions());
  }

  private record Key(String groupId, Uuid topicId) {}

  /// @param offsets for each partition, the lowest offset that a change may have given the group
  private record Scope(TopicInfo topic, SortedMap<Integer, Long> offsets) {
    static Scope fromStart(TopicInfo topic, Collection<Integer> partitions) {
      SortedMap<Integer, Long> offsets = new TreeMap<>();
      partitions.forEach(index -> offsets.put(index, 0L));
      return new Scope(topic, offsets);
    }
  }

  /// For each partition, the highest offset that its leader may have got for one group.
  private static final class Released {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private long[] offsets = {};
    private long count;

    Released of(int partitions) {
      int known = offsets.length;
      if (partitions > known) {
        offsets = Arrays.copyOf(offsets, partitions);
        Arrays.fill(offsets, known, partitions, UNKNOWN);
      }
      return this;
    }

    void add(List<HeldPosition> positions) {
      count++;
      for (int i = 0; i < positions.size(); i++) {
        offsets[i] = Math.max(offsets[i], positions.get(i).offset());
      }
    }

    boolean exceeds(int partition, long offset) {
      return partition >= 0
          && partition < offsets.length
          && offsets[partition] > Math.max(0, offset);
    }

    /// A release since the revocation began may have outlived it. The next change then repeats it.
    void revoked(SortedSet<Integer> partitions, long countBefore) {
      if (count == countBefore) {
        partitions.forEach(index -> offsets[index] = 0);
      }
    }
  }
}
