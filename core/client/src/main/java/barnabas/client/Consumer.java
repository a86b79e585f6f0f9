package barnabas.client;

import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The consumer: reads partitions that are assigned manually ([#assign]) or by its group
/// ([#subscribe]). Owned by its loop, where every method is called.
///
/// Records are passed to the listener as they arrive. The starting offset comes from [#seek], else
/// from the group's committed offset, else from `auto.offset.reset`.
///
/// Every fetch lists all its partitions; fetch sessions (KIP-227), which would avoid that for
/// consumers of very many partitions, are not used.
public final class Consumer {

  private static final Logger log = LoggerFactory.getLogger(Consumer.class);

  private final Loop loop;
  private final ConsumerSettings settings;
  private final ConsumerListener listener;
  private final Cluster cluster;
  private final TreeMap<TopicPartition, FetchPosition> positions = new TreeMap<>();
  private final Fetcher fetcher;
  private final OffsetLookup lookup;
  private final StartingOffsets beginnings;
  private final @Nullable GroupOffsets offsets;
  private final @Nullable Membership member;
  private final SortedSet<String> subscribed = new TreeSet<>();
  private final TopicWatch topics = new TopicWatch();
  private Loop.Timer commitTimer = Loop.Timer.NONE;
  private boolean grouped;
  private boolean closed;

  /// For plaintext connections without authentication.
  public Consumer(
      Loop loop,
      Network network,
      Randomness randomness,
      ConsumerSettings settings,
      ConsumerListener listener) {
    this(loop, Connector.plain(network), randomness, settings, listener);
  }

  /// @param randomness generates the member id for the consumer protocol
  public Consumer(
      Loop loop,
      Connector connector,
      Randomness randomness,
      ConsumerSettings settings,
      ConsumerListener listener) {
    this.loop = loop;
    this.settings = settings;
    this.listener = listener;
    this.cluster = new Cluster(loop, connector, settings.client());
    if (settings.createTopics()) {
      cluster.createTopics();
    }
    this.fetcher =
        new Fetcher(settings, cluster, positions, listener, this::outOfRange, this::report);
    this.lookup = new OffsetLookup(cluster, settings.readCommitted());
    cluster.onUpdate(this::checkTopics);
    cluster.onDenial(this::report);
    String groupId = settings.groupId();
    if (groupId == null) {
      offsets = null;
      member = null;
    } else {
      CoordinatorLink coordinator = new CoordinatorLink(cluster, groupId);
      offsets = new GroupOffsets(cluster, coordinator);
      member =
          switch (settings.protocol()) {
            case CLASSIC -> new ClassicMember(settings, cluster, coordinator, new MemberListener());
            case CONSUMER -> {
              Uuid id = Uuid.random(randomness.nextLong(), randomness.nextLong());
              yield new ConsumerMember(settings, cluster, coordinator, id, new MemberListener());
            }
          };
      commitLater();
    }
    this.beginnings =
        new StartingOffsets(
            settings, cluster, positions, lookup, offsets, fetcher::pumpSoon, this::report);
  }

  /// The cluster metadata and broker connections.
  public Cluster cluster() {
    return cluster;
  }

  /// Assigns exactly these partitions, without joining the group.
  public void assign(Collection<TopicPartition> partitions) {
    SortedSet<TopicPartition> wanted = new TreeSet<>(partitions);
    grouped = false;
    positions.keySet().retainAll(wanted);
    begin(wanted);
  }

  /// Subscribes to these topics as a member of its group.
  ///
  /// @throws IllegalStateException if the settings name no group
  public void subscribe(Collection<String> topics) {
    Membership joining = joining();
    subscribed.addAll(topics);
    joining.subscribe(new TreeSet<>(topics));
  }

  /// Subscribes to all current and future topics whose whole names match a regular expression. The
  /// brokers do the matching, which requires `group.protocol=consumer`.
  ///
  /// @param regex in RE2's syntax
  /// @throws IllegalStateException if there is no `group.id`, or the protocol is classic
  public void subscribeMatching(String regex) {
    joining().subscribeMatching(regex);
  }

  private Membership joining() {
    if (member == null) {
      throw new IllegalStateException("group.id: required to subscribe");
    }
    if (!grouped) {
      grouped = true;
      positions.clear();
    }
    subscribed.clear();
    return member;
  }

  /// Leaves the group, or drops the manual assignment.
  public void unsubscribe(Runnable done) {
    autoCommit(
        () -> {
          positions.clear();
          subscribed.clear();
          if (member == null) {
            done.run();
          } else {
            member.leave(done);
          }
        });
  }

  /// The currently assigned partitions.
  public SortedSet<TopicPartition> assignment() {
    return new TreeSet<>(positions.keySet());
  }

  /// The subscribed or assigned topics that do not exist. They are read as soon as they are
  /// created.
  public SortedSet<String> missingTopics() {
    return topics.missing();
  }

  /// The next offset to read; -1 while it is being looked up or if the partition is not assigned.
  public long position(TopicPartition partition) {
    FetchPosition position = positions.get(partition);
    return position == null ? FetchPosition.UNKNOWN : position.offset();
  }

  /// The partition's end offset as of the last fetch, or -1.
  public long endOffset(TopicPartition partition) {
    FetchPosition position = positions.get(partition);
    return position == null ? FetchPosition.UNKNOWN : position.endOffset();
  }

  /// Seeks to an offset. Does nothing if the partition is not assigned.
  public void seek(TopicPartition partition, long offset) {
    seek(partition, CommittedOffset.of(offset));
  }

  /// The same with a leader epoch, by which the next fetch detects a truncated log.
  public void seek(TopicPartition partition, CommittedOffset offset) {
    FetchPosition position = positions.get(partition);
    if (position != null) {
      position.moveTo(offset.offset(), offset.leaderEpoch());
      fetcher.pumpSoon();
    }
  }

  /// Seeks to the group's committed offsets, as needed after an aborted transaction. A partition
  /// without one returns to its starting offset.
  public void rewind() {
    beginnings.rewind();
  }

  /// Its current group metadata, for [Transactions#sendOffsets].
  ///
  /// @throws IllegalStateException if the settings name no group
  public GroupMember groupMember() {
    String groupId = settings.groupId();
    if (member == null || groupId == null) {
      throw new IllegalStateException("group.id: required to commit offsets in a transaction");
    }
    GroupOffsets.Member self = grouped ? member.self() : GroupOffsets.Member.NOBODY;
    int generation = grouped && self.generation() < 0 ? GroupMember.NOT_JOINED : self.generation();
    return new GroupMember(groupId, generation, self.id(), self.instanceId());
  }

  /// Looks up the first offset at or after each timestamp.
  ///
  /// @param times milliseconds since the epoch, or [Admin#LATEST], [Admin#EARLIEST]
  /// @param outcome -1 where there is no such record
  public void offsetsFor(
      Map<TopicPartition, Long> times, Reply<SortedMap<TopicPartition, Long>> outcome) {
    lookup.offsets(times, outcome);
  }

  /// Seeks all assigned partitions to the first record at or after a timestamp, or to the end if
  /// there is none.
  ///
  /// @param timeMs milliseconds since the epoch, or [Admin#LATEST], [Admin#EARLIEST]
  /// @param outcome the new positions
  public void seekToTime(long timeMs, Reply<SortedMap<TopicPartition, Long>> outcome) {
    SortedMap<TopicPartition, Long> times = new TreeMap<>();
    positions.keySet().forEach(partition -> times.put(partition, timeMs));
    offsetsFor(
        times,
        outcome.after(
            found ->
                lookup.endsInstead(
                    found,
                    outcome.after(
                        all -> {
                          all.forEach(this::seek);
                          outcome.answered(all);
                        }))));
  }

  /// Fetches the group's committed offsets; partitions without one are omitted.
  public void committed(
      Collection<TopicPartition> partitions,
      Reply<SortedMap<TopicPartition, CommittedOffset>> outcome) {
    if (offsets == null) {
      outcome.failed(ErrorCode.INVALID_GROUP_ID, "committed offsets require a group.id");
    } else {
      offsets.fetch(partitions, GroupOffsets.withoutEpochs(outcome));
    }
  }

  /// Delivers no more of a partition until [#resume].
  public void pause(TopicPartition partition) {
    setPaused(partition, true);
  }

  /// Resumes a paused partition.
  public void resume(TopicPartition partition) {
    setPaused(partition, false);
  }

  /// Commits the positions of all partitions.
  public void commit(Reply<SortedMap<TopicPartition, CommittedOffset>> outcome) {
    SortedMap<TopicPartition, CommittedOffset> all = new TreeMap<>();
    for (FetchPosition position : positions.values()) {
      if (position.offset() != FetchPosition.UNKNOWN) {
        all.put(position.partition, CommittedOffset.of(position.offset()));
      }
    }
    commit(all, outcome);
  }

  /// Commits these offsets.
  public void commit(
      Map<TopicPartition, CommittedOffset> committed,
      Reply<SortedMap<TopicPartition, CommittedOffset>> outcome) {
    SortedMap<TopicPartition, CommittedOffset> all = new TreeMap<>(committed);
    if (offsets == null || member == null) {
      outcome.failed(ErrorCode.INVALID_GROUP_ID, "committed offsets require a group.id");
    } else if (all.isEmpty()) {
      outcome.answered(all);
    } else {
      offsets.commit(
          member.self(),
          withLeaderEpochs(all),
          this::topicId,
          outcome.<GroupOffsets.Member>after(self -> outcome.answered(all)));
    }
  }

  /// Adds the leader epochs of consumed records to the offsets that have none, so that a
  /// partition's next owner notices lost records. [#commit] does that itself;
  /// [Transactions#sendOffsets] does not.
  public SortedMap<TopicPartition, CommittedOffset> withLeaderEpochs(
      Map<TopicPartition, CommittedOffset> plain) {
    SortedMap<TopicPartition, CommittedOffset> all = new TreeMap<>(plain);
    all.replaceAll(
        (name, each) ->
            each.leaderEpoch() < 0 && positions.get(name) instanceof FetchPosition position
                ? new CommittedOffset(
                    each.offset(), position.epochBefore(each.offset()), each.metadata())
                : each);
    return all;
  }

  /// Commits if auto-commit is enabled, leaves the group and closes the connections.
  public void close(Runnable done) {
    if (closed) {
      done.run();
      return;
    }
    closed = true;
    fetcher.close();
    beginnings.close();
    commitTimer.cancel();
    autoCommit(
        () -> {
          Runnable end =
              () -> {
                positions.clear();
                cluster.close();
                done.run();
              };
          if (member == null) {
            end.run();
          } else {
            member.leave(end);
          }
        });
  }

  /// Closes the connections immediately, as if the process had died.
  public void abandon() {
    closed = true;
    fetcher.close();
    beginnings.close();
    commitTimer.cancel();
    positions.clear();
    cluster.close();
  }

  private void setPaused(TopicPartition partition, boolean paused) {
    FetchPosition position = positions.get(partition);
    if (position != null) {
      position.pause(paused);
      fetcher.pumpSoon();
    }
  }

  /// Looks up the starting offsets of the new partitions.
  private void begin(SortedSet<TopicPartition> partitions) {
    List<FetchPosition> fresh = new ArrayList<>();
    for (TopicPartition name : partitions) {
      cluster.want(name.topic());
      if (!positions.containsKey(name)) {
        FetchPosition position = new FetchPosition(name);
        position.belongsTo(cluster.topology().idOf(name.topic()));
        position.search();
        positions.put(name, position);
        fresh.add(position);
      }
    }
    beginnings.find(fresh);
  }

  private void report(ErrorCode code, String message) {
    if (!closed) {
      listener.failed(code, message);
    }
  }

  private void outOfRange(FetchPosition position) {
    log.info("{}: offset {} is out of range", position.partition, position.offset());
    position.search();
    beginnings.reset(List.of(position));
  }

  private void checkTopics() {
    Topology topology = cluster.topology();
    SortedSet<String> wanted = new TreeSet<>(subscribed);
    positions.keySet().forEach(partition -> wanted.add(partition.topic()));
    topics.check(wanted, topology, this::report);
    topics.check(positions.keySet(), topology);
    List<FetchPosition> lost =
        positions.values().stream()
            .filter(each -> each.belongsTo(topology.idOf(each.partition.topic())))
            .toList();
    if (!lost.isEmpty()) {
      restart(lost);
    }
  }

  /// All records of a recreated topic are newer than those read from the old one.
  private void restart(List<FetchPosition> lost) {
    SortedSet<TopicPartition> names = new TreeSet<>();
    lost.forEach(each -> names.add(each.partition));
    log.info("{}: the topic was deleted and recreated; reading from the beginning", names);
    lost.forEach(FetchPosition::search);
    listener.restarted(names);
    beginnings.first(lost);
  }

  /// The id of the topic that this consumer's offset belongs to, or zero if unknown.
  private Uuid topicId(TopicPartition partition) {
    FetchPosition position = positions.get(partition);
    return position == null ? cluster.topology().idOf(partition.topic()) : position.topicId();
  }

  private void autoCommit(Runnable done) {
    if (settings.autoCommitMs() == 0 || positions.isEmpty()) {
      done.run();
      return;
    }
    commit(
        Reply.of(
            committed -> done.run(),
            (code, message) -> {
              log.warn(
                  "group {}: failed to commit offsets: {} {}", settings.groupId(), code, message);
              done.run();
            }));
  }

  private void commitLater() {
    if (settings.autoCommitMs() > 0 && !closed) {
      commitTimer = loop.after(settings.autoCommitMs(), () -> autoCommit(this::commitLater));
    }
  }

  /// Handles assignment changes from the group.
  private final class MemberListener implements Membership.Listener {
    @Override
    public void assigned(SortedSet<TopicPartition> partitions) {
      positions.keySet().removeAll(partitions);
      begin(partitions);
      listener.assigned(partitions);
    }

    @Override
    public void revoked(SortedSet<TopicPartition> partitions, Runnable done) {
      List<FetchPosition> going = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        FetchPosition position = positions.get(partition);
        if (position != null) {
          position.pause(true);
          going.add(position);
        }
      }
      listener.revoked(
          partitions,
          () ->
              autoCommit(
                  () -> {
                    going.forEach(position -> positions.remove(position.partition, position));
                    done.run();
                  }));
    }

    @Override
    public void lost(SortedSet<TopicPartition> partitions) {
      positions.keySet().removeAll(partitions);
      listener.lost(partitions);
    }

    @Override
    public void failed(ErrorCode code, String message) {
      report(code, message);
    }
  }
}
