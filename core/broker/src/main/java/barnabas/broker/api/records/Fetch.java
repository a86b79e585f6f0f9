package barnabas.broker.api.records;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.BrokerView;
import barnabas.broker.api.common.FetchKey;
import barnabas.broker.api.common.LeaderHints;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.SendTimeout;
import barnabas.broker.shard.CatchUp;
import barnabas.broker.shard.Shard;
import barnabas.log.ReadResult;
import barnabas.log.file.ReadPlan.Purpose;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.replica.common.RemoteReads;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.Payload;
import barnabas.world.FileSlice;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An in-flight fetch request: it reads in rounds, and waits between them until it has enough data
/// or times out (long polling). Owned by the connection's loop.
///
/// Each round reads every partition independently; the response is then filled in request order. So
/// it does not depend on which loops own the partitions, except for the unloaded logs that a
/// [FetchRead] leaves out.
final class Fetch {
  private static final int WAIT_MS_MAX = 300_000;
  private static final int STORAGE_ERROR_VERSION_MIN = 6;

  /// kafka-python 2.0, with version 4, fails on a partition that has only empty batches.
  private static final int EMPTY_BATCHES_VERSION_MIN = 5;

  /// kafkajs, with version 11, does not advance past empty batches. If those at a log's end ended
  /// the wait, it would fetch them in a busy loop.
  private static final int EMPTY_BATCHES_END_WAIT_VERSION_MIN = 12;

  private final RequestContext context;
  private final Shard shard;
  private final CatchUp catchUp;
  private final FetchRequest request;
  private final @Nullable FetchSession session;
  private final boolean whole;
  private final List<FetchSession.Entry> entries;
  private final @Nullable Topic[] topics;
  private final @Nullable ReadAnswer[] answers;
  private final int bytesMax;
  private final long beganNanos;
  private final FetchWatch watch;
  private final @Nullable FetchRack rack;
  private @Nullable Runnable hasRead;
  private Loop.@Nullable Timer timer;
  private long deadlineNanos;
  private Lead lead = Lead.ASSUMED;
  private int open;
  private boolean done;
  private boolean waits;

  /// The slot of this round's latest read that can't be omitted; -1 if there was none.
  private int requiredSlot = -1;

  /// @param whole whether the response names every partition, changed or not
  Fetch(
      RequestContext context,
      ApiContext apis,
      CatchUp catchUp,
      FetchRequest request,
      @Nullable FetchSession session,
      List<FetchSession.Entry> entries,
      boolean whole) {
    this.context = context;
    this.shard = apis.shard();
    this.catchUp = catchUp;
    this.request = request;
    this.session = session;
    this.whole = whole;
    this.entries = entries;
    this.topics = new Topic[entries.size()];
    this.answers = new ReadAnswer[entries.size()];
    this.bytesMax =
        context.fetchBytesMax(Math.clamp(request.maxBytes(), 0, apis.settings().fetchBytesMax()));
    int waitMs = Math.clamp(request.maxWaitMs(), 0, WAIT_MS_MAX);
    this.beganNanos = shard.loop().nanos();
    this.deadlineNanos = beganNanos + waitMs * 1_000_000L;
    this.watch = new FetchWatch(shard, this::moved);
    this.rack =
        apis.settings().followersServe() && !request.rackId().isEmpty()
            ? FetchRack.of(
                apis.brokerId(), BrokerView.of(shard, context), request.rackId(), context)
            : null;
  }

  /// @param firstRead called once, when everything was read for the first time
  void go(Runnable firstRead) {
    hasRead = firstRead;
    context.onClosed(this::abandon);
    Runnable endWait = this::endWait;
    context.onHurry(endWait);
    if (session != null) {
      session.onEnd(endWait);
    }
    round();
  }

  private void round() {
    ClusterImage image = shard.image();
    open = entries.size() + 1;
    requiredSlot = -1;
    List<FetchRead> reads = new ArrayList<>(1);
    for (int slot = 0; slot < entries.size(); slot++) {
      FetchKey key = entries.get(slot).key();
      Topic topic = topic(image, key);
      topics[slot] = topic;
      answers[slot] = null;
      if (isDenied(key, topic)) {
        answered(slot, ReadAnswer.refused(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
      } else if (topic == null) {
        answered(slot, ReadAnswer.refused(unknown(key)));
      } else if (key.partition() < 0 || key.partition() >= topic.partitions().size()) {
        answered(slot, ReadAnswer.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
      } else if (shard.promoted().withholds(topic, key.partition(), context.clientId())) {
        answered(slot, ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
      } else {
        Shard owner = shard.owner(topic.id(), key.partition());
        context.session().usesPartitionOn(owner.number());
        ReadRequest optional = bounded(entries.get(slot), topic).with(Purpose.FETCH);
        readFor(reads, owner).add(slot, topic, key.partition(), optional);
      }
    }
    for (FetchRead read : reads) {
      read.go();
    }
    arrived();
  }

  private @Nullable Topic topic(ClusterImage image, FetchKey key) {
    return key.topicId().isZero()
        ? image.topic(key.topic())
        : shard.promoted().withId(key.topicId());
  }

  /// Asked in each round, so that a session outlives no right. An unknown id has no name to ask
  /// for.
  private boolean isDenied(FetchKey key, @Nullable Topic topic) {
    if (topic == null && !key.topicId().isZero()) {
      return false;
    }
    return !context.allows(
        Operation.READ, Resource.topic(topic == null ? key.topic() : topic.name()));
  }

  private static ErrorCode unknown(FetchKey key) {
    return key.topicId().isZero()
        ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        : ErrorCode.UNKNOWN_TOPIC_ID;
  }

  private ReadRequest bounded(FetchSession.Entry entry, Topic topic) {
    ReadRequest wanted = entry.wanted();
    int epoch = wanted.lastFetchedEpoch();
    // No record of a promoted cluster has the offset of one that only its source had.
    boolean isOfSource = shard.promoted().isOfSource(topic, entry.key().partition(), epoch);
    return wanted.bytesMax() <= bytesMax && !readsCommitted() && rack == null && !isOfSource
        ? wanted
        : new ReadRequest(
            wanted.offset(),
            wanted.leaderEpoch(),
            isOfSource ? -1 : epoch,
            Math.min(wanted.bytesMax(), bytesMax),
            readsCommitted(),
            rack == null ? List.of() : rack.brokers());
  }

  private boolean readsCommitted() {
    return request.isolationLevel() == FetchResponseBuilder.READ_COMMITTED;
  }

  private FetchRead readFor(List<FetchRead> reads, Shard owner) {
    for (FetchRead read : reads) {
      if (read.owner() == owner) {
        return read;
      }
    }
    FetchRead read = new FetchRead(shard, owner, bytesMax, this::answered);
    reads.add(read);
    return read;
  }

  private void answered(int slot, ReadAnswer answer) {
    answers[slot] = sentBack(slot, forVersion(answer));
    if (lead == Lead.IN_DOUBT && mayBeAtSuccessor(slot)) {
      answers[slot] = ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    arrived();
  }

  private ReadAnswer forVersion(ReadAnswer answer) {
    if (answer.error() == ErrorCode.KAFKA_STORAGE_ERROR
        && context.version() < STORAGE_ERROR_VERSION_MIN) {
      return ReadAnswer.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    boolean withheld = answer.onlyEmptyBatches() && context.version() < EMPTY_BATCHES_VERSION_MIN;
    return withheld ? answer.withoutRecords() : answer;
  }

  private ReadAnswer sentBack(int slot, ReadAnswer answer) {
    Topic topic = topics[slot];
    if (rack == null || topic == null) {
      return answer;
    }
    return rack.sendBack(answer, topic, entries.get(slot).key().partition());
  }

  private void arrived() {
    if (--open == 0) {
      context.step(this::roundDone);
    }
  }

  private void roundDone() {
    Runnable first = hasRead;
    if (first != null) {
      hasRead = null;
      first.run();
    }
    if (done) {
      releaseAll();
      return;
    }
    if (readNextOmitted()) {
      return;
    }
    long bytes = 0;
    boolean ahead = false;
    boolean downloading = false;
    boolean urgent = entries.isEmpty() || (session != null && session.hasEnded());
    for (int slot = 0; slot < answers.length; slot++) {
      ReadAnswer answer = answer(slot);
      bytes += usefulBytes(answer);
      urgent |= isUrgent(answer);
      ahead |= mayBeAtSuccessor(slot);
      downloading |= answer.isDownloading();
    }
    // Without any records, an answer at once would make the client fetch in a busy loop.
    urgent |= requiredSlot >= 0 && bytes > 0;
    int bytesMin = Math.min(request.minBytes(), bytesMax);
    if (downloading && bytes == 0) {
      bytesMin = Math.max(1, bytesMin);
      awaitDownload();
    }
    if (ahead && lead == Lead.ASSUMED) {
      confirmLead();
    } else if (urgent || bytes >= bytesMin || isOver() || !mayWait()) {
      respond();
    } else {
      park();
    }
  }

  private int usefulBytes(ReadAnswer answer) {
    return answer.onlyEmptyBatches() && context.version() < EMPTY_BATCHES_END_WAIT_VERSION_MIN
        ? 0
        : answer.records().size();
  }

  /// Each round gets the records of one partition beyond the logs' share of open files. Otherwise a
  /// consumer that holds that share could keep all other consumers waiting.
  ///
  /// @return whether a read has begun, with whose end the round is done again
  private boolean readNextOmitted() {
    if (requiredSlot >= 0) {
      if (usefulBytes(answer(requiredSlot)) > 0) {
        return false;
      }
      answers[requiredSlot] = answer(requiredSlot).withoutRecords();
    }
    for (int slot = requiredSlot + 1; slot < answers.length; slot++) {
      if (answer(slot).isOmitted(readsCommitted())) {
        readRequired(slot);
        return true;
      }
    }
    return false;
  }

  private void readRequired(int slot) {
    requiredSlot = slot;
    open = 1;
    Topic topic = Objects.requireNonNull(topics[slot]);
    FetchSession.Entry entry = entries.get(slot);
    int partition = entry.key().partition();
    var read = new FetchRead(shard, shard.owner(topic.id(), partition), bytesMax, this::answered);
    read.add(slot, topic, partition, bounded(entry, topic).with(Purpose.REPEATED_FETCH));
    // Posted, since many reads that end at once would otherwise fill the stack.
    shard.loop().post(read::go);
  }

  /// A follower soon learns that an offset is committed, so the fetch waits for that.
  private boolean isUrgent(ReadAnswer answer) {
    return (answer.error() != ErrorCode.NONE && answer.error() != ErrorCode.OFFSET_NOT_AVAILABLE)
        || answer.redirects()
        || answer.stopsShort(readsCommitted());
  }

  /// Whether the offset is beyond the log end here, but might be valid at a newer leader.
  private boolean mayBeAtSuccessor(int slot) {
    Topic topic = topics[slot];
    FetchSession.Entry entry = entries.get(slot);
    return answer(slot).error() == ErrorCode.OFFSET_OUT_OF_RANGE
        && entry.wanted().offset() > answer(slot).highWatermark()
        && topic != null
        && topic.partitions().get(entry.key().partition()).replicas().size() > 1;
  }

  /// OFFSET_OUT_OF_RANGE makes a consumer reset its position, so a stale leader must not return it.
  private void confirmLead() {
    releaseAll();
    open = 1;
    catchUp.then(
        upToDate -> {
          lead = upToDate ? Lead.CONFIRMED : Lead.IN_DOUBT;
          context.step(this::round);
        });
  }

  /// As in Kafka, even a fetch without a wait of its own waits for remote records.
  private void awaitDownload() {
    long untilNanos =
        beganNanos + Math.min(WAIT_MS_MAX, shard.settings().remoteWaitMs()) * 1_000_000L;
    if (timer == null && untilNanos - deadlineNanos > 0) {
      deadlineNanos = untilNanos;
    }
  }

  private boolean mayWait() {
    waits = waits || shard.fetchLimits().mayWait(entries.size());
    return waits;
  }

  private boolean isOver() {
    return deadlineNanos - shard.loop().nanos() <= 0;
  }

  private void park() {
    context.releaseBytes();
    if (timer == null) {
      long waitMs = Math.max(1, (deadlineNanos - shard.loop().nanos() + 999_999) / 1_000_000);
      timer = shard.loop().after(waitMs, this::moved);
    }
    for (int slot = 0; slot < answers.length; slot++) {
      Topic topic = topics[slot];
      ReadAnswer answer = answer(slot);
      if (topic != null) {
        watch.add(topic, entries.get(slot).key().partition(), answer.highWatermark());
      }
      answers[slot] = answer.withoutRecords();
    }
    watch.begin();
  }

  /// There may be more to read, or the time is over.
  private void moved() {
    if (!done && open == 0) {
      watch.end();
      context.step(this::round);
    }
  }

  /// Responses are sent in order. A consumer that closes its session, or looks up its coordinator,
  /// would otherwise wait for all of `fetch.max.wait.ms`.
  private void endWait() {
    if (!done && open == 0) {
      context.step(this::respond);
    }
  }

  private void respond() {
    finish();
    FetchResponseBuilder answer = new FetchResponseBuilder(bytesMax, request.isolationLevel());
    List<FetchSession.Entry> served = new ArrayList<>();
    boolean misdirected = false;
    boolean refused = false;
    FileSlice lastSlice = null;
    long bytes = 0;
    for (int slot = 0; slot < answers.length; slot++) {
      FetchSession.Entry entry = entries.get(slot);
      ReadAnswer chosen = withSendTimeout(answer.choose(answer(slot)));
      answers[slot] = chosen;
      misdirected |= LeaderHints.helpWith(chosen.error());
      refused |= chosen.preferredReplica() >= 0 && chosen.error() != ErrorCode.NONE;
      if (chosen.records().size() > 0) {
        served.add(entry);
        if (chosen.records().parts().getFirst() instanceof FileSlice slice) {
          lastSlice = slice;
        }
        bytes += chosen.records().size();
        count(topics[slot], entry, chosen);
      }
      if (entry.isNews(chosen) || whole) {
        answer.add(entry.key(), chosen);
      }
    }
    if (lastSlice != null && requiredSlot >= 0) {
      // Files are scarce, so a client that does not read its response must not keep them.
      SendTimeout.untilReleased(context.session(), lastSlice);
    }
    if (session != null) {
      session.served(served);
    }
    context.session().redirects().fetchRefused(refused);
    context.reads(bytes);
    FetchResponse response = answer.response(session == null ? 0 : session.id());
    context.answer(misdirected ? new LeaderHints(shard, context).addTo(response) : response);
  }

  /// A client that does not read its response must not keep the memory of downloads.
  private ReadAnswer withSendTimeout(ReadAnswer answer) {
    if (!(answer.records() instanceof Payload.Memory records
        && records.whenReleased() instanceof RemoteReads.Lease)) {
      return answer;
    }
    Payload timed = SendTimeout.of(context.session(), records);
    return answer.with(
        new ReadResult.Batches(timed, answer.recordsEnd(), !answer.onlyEmptyBatches()),
        answer.aborted());
  }

  private void count(@Nullable Topic topic, FetchSession.Entry entry, ReadAnswer chosen) {
    if (topic != null) {
      long records = chosen.recordsEnd() - entry.wanted().offset();
      shard.reads().gave(topic.id(), chosen.records().size(), records);
    }
  }

  private void abandon() {
    finish();
    context.releaseBytes();
    if (open == 0) {
      releaseAll();
    }
  }

  private void finish() {
    done = true;
    if (waits) {
      waits = false;
      shard.fetchLimits().waited(entries.size());
    }
    watch.end();
    if (timer != null) {
      timer.cancel();
    }
  }

  private void releaseAll() {
    for (int slot = 0; slot < answers.length; slot++) {
      answers[slot] = answer(slot).withoutRecords();
    }
  }

  private ReadAnswer answer(int slot) {
    return Objects.requireNonNull(answers[slot], "a read completed without a result");
  }

  /// The state of the quorum's confirmation, during this fetch, that this broker is still the
  /// leader.
  private enum Lead {
    ASSUMED,
    CONFIRMED,
    IN_DOUBT
  }
}
