package barnabas.application;

import barnabas.client.CommittedOffset;
import barnabas.client.Connector;
import barnabas.client.ConsumerSettings;
import barnabas.client.MemoryLimit;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The consumer: reads partitions that are assigned manually ([#assign]) or by its group
/// ([#subscribe]). Thread-safe, but only one poll may run at a time.
///
/// It prefetches a bounded number of records per partition, and sends heartbeats in the background.
/// A group member that does not poll for `max.poll.interval.ms` leaves the group until it polls
/// again. Partitions are revoked during a poll, when the records of the previous poll count as
/// processed; with `enable.auto.commit` these are committed.
public final class Consumer implements AutoCloseable {

  private final ClientThread thread;
  private final PolledRecords records;
  private final barnabas.client.Consumer machine;

  Consumer(
      ClientThread thread,
      Connector connector,
      ConsumerSettings settings,
      PollSettings polls,
      MemoryLimit limit) {
    this.thread = thread;
    this.records = new PolledRecords(thread.loop(), settings, polls, limit);
    this.machine =
        thread.make(
            () -> {
              var made =
                  new barnabas.client.Consumer(
                      thread.loop(), connector, thread.randomness(), settings, records);
              records.feed(made);
              return made;
            });
  }

  /// Subscribes to these topics as a member of its group. Requires `group.id`.
  public void subscribe(String... topics) {
    List<String> names = List.of(topics);
    thread.loop().post(() -> records.subscribe(machine -> machine.subscribe(names)));
  }

  /// Subscribes to all current and future topics whose whole names match a regular expression.
  /// Requires `group.id` and `group.protocol=consumer`, since the brokers do the matching.
  ///
  /// @param regex in RE2's syntax
  public void subscribeMatching(String regex) {
    thread.loop().post(() -> records.subscribe(machine -> machine.subscribeMatching(regex)));
  }

  /// Assigns exactly these partitions, without joining a group.
  public void assign(Collection<TopicPartition> partitions) {
    List<TopicPartition> names = List.copyOf(partitions);
    thread.loop().post(() -> records.assign(names));
  }

  /// Returns up to `max.poll.records` records, waiting for the first one.
  ///
  /// @return empty if the timeout expires first
  /// @throws Refused on a non-retriable error
  public List<Received> poll(Duration timeout) {
    return ClientThread.waitFor(pollLater(timeout));
  }

  /// The asynchronous form of [#poll].
  public CompletableFuture<List<Received>> pollLater(Duration timeout) {
    return thread.ask(promise -> records.poll(timeout.toMillis(), promise));
  }

  /// Commits the offsets of all records polled so far.
  public CompletableFuture<SortedMap<TopicPartition, Long>> commit() {
    return thread.ask(promise -> records.commit(plain(promise)));
  }

  /// Commits these offsets, each the next one to read.
  public CompletableFuture<SortedMap<TopicPartition, Long>> commit(
      Map<TopicPartition, Long> offsets) {
    var committed = Admin.commits(offsets);
    return thread.ask(promise -> machine.commit(committed, plain(promise)));
  }

  /// The group's committed offsets; partitions without one are omitted.
  public CompletableFuture<SortedMap<TopicPartition, Long>> committed(
      Collection<TopicPartition> partitions) {
    return thread.ask(promise -> machine.committed(partitions, plain(promise)));
  }

  /// The currently assigned partitions.
  public CompletableFuture<SortedSet<TopicPartition>> assignment() {
    return thread.ask(promise -> promise.complete(machine.assignment()));
  }

  /// The subscribed or assigned topics that do not exist; they are read as soon as they are
  /// created. A line is logged when a topic is found missing, and when it appears.
  public CompletableFuture<SortedSet<String>> missingTopics() {
    return thread.ask(promise -> promise.complete(machine.missingTopics()));
  }

  /// The offset of the next record that a poll returns; -1 while it is being looked up.
  public CompletableFuture<Long> position(TopicPartition partition) {
    return thread.ask(promise -> promise.complete(records.position(partition)));
  }

  /// The [#position] with its leader epoch, for an application that stores positions itself.
  public CompletableFuture<CommittedOffset> positionWithEpoch(TopicPartition partition) {
    return thread.ask(
        promise -> {
          var plain = Map.of(partition, CommittedOffset.of(records.position(partition)));
          promise.complete(machine.withLeaderEpochs(plain).get(partition));
        });
  }

  /// Seeks to an offset in an assigned partition.
  public void seek(TopicPartition partition, long offset) {
    seek(partition, CommittedOffset.of(offset));
  }

  /// Seeks to a [#positionWithEpoch]. If an unclean election has replaced records before that
  /// position, the consumer goes back to them.
  public void seek(TopicPartition partition, CommittedOffset offset) {
    thread.loop().post(() -> records.seek(partition, offset));
  }

  /// Seeks all assigned partitions to the first record at or after a time, or to the end if there
  /// is none.
  ///
  /// @return the new positions
  public CompletableFuture<SortedMap<TopicPartition, Long>> seek(Instant time) {
    return thread.ask(promise -> records.seekToTime(time.toEpochMilli(), Admin.reply(promise)));
  }

  /// Seeks all assigned partitions to their log start offsets.
  public CompletableFuture<SortedMap<TopicPartition, Long>> seekToBeginning() {
    return thread.ask(
        promise -> records.seekToTime(barnabas.client.Admin.EARLIEST, Admin.reply(promise)));
  }

  /// Seeks all assigned partitions to their end offsets.
  public CompletableFuture<SortedMap<TopicPartition, Long>> seekToEnd() {
    return thread.ask(
        promise -> records.seekToTime(barnabas.client.Admin.LATEST, Admin.reply(promise)));
  }

  /// Seeks to the group's committed offsets, to read the input of an aborted transaction again. A
  /// partition without one returns to its starting offset or its last seek.
  public void rewind() {
    thread.loop().post(records::rewind);
  }

  /// Stops returning records of these partitions until [#resume], or until they are revoked and
  /// assigned again.
  public void pause(Collection<TopicPartition> partitions) {
    List<TopicPartition> names = List.copyOf(partitions);
    thread.loop().post(() -> records.pause(names));
  }

  /// Resumes paused partitions where they stopped.
  public void resume(Collection<TopicPartition> partitions) {
    List<TopicPartition> names = List.copyOf(partitions);
    thread.loop().post(() -> records.resume(names));
  }

  /// Commits the polled records if auto-commit is enabled, leaves the group and closes the
  /// connections.
  @Override
  public void close() {
    ClientThread.waitFor(
        thread.<Boolean>ask(promise -> records.close(() -> promise.complete(true))));
  }

  /// @param offsets null for the offsets after all polled records
  CompletableFuture<PolledOffsets> forTransaction(
      @Nullable SortedMap<TopicPartition, Long> offsets) {
    return thread.ask(promise -> records.forTransaction(offsets, Admin.reply(promise)));
  }

  private static Reply<SortedMap<TopicPartition, CommittedOffset>> plain(
      CompletableFuture<SortedMap<TopicPartition, Long>> promise) {
    Reply<SortedMap<TopicPartition, Long>> reply = Admin.reply(promise);
    return reply.after(committed -> reply.answered(Admin.offsets(committed)));
  }
}
