package barnabas.metadata.controller;

import barnabas.metadata.command.BeginCluster;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.Command.Decision;
import barnabas.metadata.command.Command.Note;
import barnabas.metadata.command.Command.Situation;
import barnabas.metadata.command.Drained;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ClusterListener;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.Offload;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Requester;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.PartitionSet;
import barnabas.quorum.Consensus;
import barnabas.quorum.Consensus.Proposal;
import barnabas.quorum.Consensus.Rejection;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import barnabas.world.Randomness;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the commands that change the cluster's metadata, while this node leads the quorum.
/// Owned by the quorum's loop.
///
/// A command runs on the latest state: the committed image plus the pending events. Its response
/// waits until all of that state is committed. If the command produces no events, a majority
/// confirms instead that this controller is still the leader.
///
/// Commands run one at a time, off the loop (see [Offload]): urgent ones first, otherwise in
/// arrival order.
public final class Controller {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

  /// The limit on commands that wait for their commit; further ones must be retried.
  private static final int PENDING_MAX = 10_000;

  /// The events of an urgent command in one entry: some 2 MB.
  private static final int ENTRY_EVENTS_MAX = 30_000;

  private final Consensus consensus;
  private final ImageFollower committed;
  private final Configs configs;
  private final Randomness randomness;
  private final ClusterListener listener;
  private final Offload offload;
  private final Queue<Undecided> urgent = new ArrayDeque<>();
  private final Queue<Undecided> undecided = new ArrayDeque<>();
  private final Queue<Pending<?>> pending = new ArrayDeque<>();
  private ClusterImage newest = ClusterImage.EMPTY;
  private boolean active;
  private boolean deciding;

  /// Counts the changes of [#newest], so that a decision on an older state is recognized.
  private long version;

  public Controller(
      Consensus consensus,
      ImageFollower committed,
      Configs configs,
      Randomness randomness,
      Offload offload,
      ClusterListener listener) {
    this.offload = offload;
    this.consensus = consensus;
    this.committed = committed;
    this.configs = configs;
    this.randomness = randomness;
    this.listener = listener;
  }

  boolean isActive() {
    return active;
  }

  /// The state that the next command runs on.
  ClusterImage newest() {
    return newest;
  }

  /// This node leads, and has every entry of earlier leaders.
  void activate() {
    active = true;
    version++;
    newest = committed.image();
  }

  /// This node leads no more. What it has proposed may still be committed.
  void deactivate() {
    active = false;
    newest = ClusterImage.EMPTY;
    version++;
    List<Pending<?>> lost = List.copyOf(pending);
    List<Undecided> waiting = new ArrayList<>(urgent);
    waiting.addAll(undecided);
    urgent.clear();
    pending.clear();
    undecided.clear();
    for (Pending<?> each : lost) {
      each.reply.failed("the controller changed", each.proposed > 0);
    }
    waiting.forEach(each -> each.reply().failed("the controller changed", false));
  }

  /// Decides on a command. The reply may come before this returns.
  <A> void submit(Command<A> command, Requester requester, Reply<A> reply) {
    submit(command, requester, Drained.NONE, reply);
  }

  /// The same for a command that may replace the leaders of `drained`.
  <A> void submit(Command<A> command, Requester requester, Drained drained, Reply<A> reply) {
    List<Integer> voters = consensus.membership().voters();
    Undecided next =
        new Undecided(
            reply,
            command.items(),
            image -> decide(command, situation(image, requester, drained, voters), reply));
    if (command instanceof BeginCluster || command instanceof ReadIndex) {
      // These draw no random numbers, and their callers expect an immediate decision.
      if (admits(reply, undecided)) {
        next.decide().apply(newest).run();
      }
    } else {
      enqueue(next, command.urgent() ? urgent : undecided);
    }
  }

  /// Finds the leader changes that a command would make if all leaders were drained.
  void preview(Command<?> command, Requester requester, Reply<List<Handover>> reply) {
    enqueue(
        new Undecided(
            reply, command.items(), image -> findHandovers(command, image, requester, reply)),
        undecided);
  }

  private Runnable findHandovers(
      Command<?> command, ClusterImage image, Requester requester, Reply<List<Handover>> reply) {
    try {
      Decision<?> decision = command.decide(situation(image, requester, Drained.ALL, List.of()));
      List<Handover> handovers = handovers(image, decision.events());
      return () -> reply.answered(handovers, 0);
    } catch (RuntimeException bug) {
      return () -> {
        listener.bug(bug);
        reply.answered(List.of(), 0);
      };
    }
  }

  private boolean admits(Reply<?> reply, Queue<Undecided> queue) {
    boolean admitted = active && pending.size() + queue.size() < PENDING_MAX;
    if (!admitted) {
      reply.failed(
          active ? "too many metadata changes are pending" : "the controller changed", false);
    }
    return admitted;
  }

  private void enqueue(Undecided next, Queue<Undecided> queue) {
    if (admits(next.reply(), queue)) {
      queue.add(next);
      decideNext();
    }
  }

  private void decideNext() {
    Queue<Undecided> queue = urgent.isEmpty() ? undecided : urgent;
    Undecided next = queue.peek();
    if (deciding || next == null) {
      return;
    }
    deciding = true;
    ClusterImage image = newest;
    long decidedVersion = version;
    // Any command may read all partitions.
    offload.decide(
        next.items() + image.partitionCount() / Offload.READS_PER_ITEM,
        () -> next.decide().apply(image),
        conclusion -> {
          deciding = false;
          if (decidedVersion == version) {
            queue.remove();
            conclusion.run();
          }
          decideNext();
        });
  }

  private Situation situation(
      ClusterImage image, Requester requester, Drained drained, List<Integer> voters) {
    return new Situation(
        image,
        configs.askedBy(requester),
        requester,
        configs.nodeId(),
        randomness,
        drained,
        voters);
  }

  /// Touches nothing that the loop owns.
  private <A> Runnable decide(Command<A> command, Situation situation, Reply<A> reply) {
    try {
      Decision<A> decision = command.decide(situation);
      List<Step> steps = steps(situation.image(), decision.events(), command.urgent());
      LOG.debug("node {} asks {}: {}", situation.requester().nodeId(), command, decision.answer());
      return () -> propose(new Pending<>(command, decision, reply, steps.size()), steps);
    } catch (RuntimeException bug) {
      // Nothing has changed yet, so it costs the command and no more.
      return () -> {
        listener.bug(bug);
        Verdict refusal =
            Verdict.of(ErrorCode.UNKNOWN_SERVER_ERROR, "The controller had an internal error.");
        reply.answered(command.refused(refusal), 0);
      };
    }
  }

  private void propose(Pending<?> waiting, List<Step> steps) {
    pending.add(waiting);
    if (steps.isEmpty()) {
      consensus.read(waiting);
    } else {
      waiting.propose(steps);
    }
  }

  private static List<Handover> handovers(ClusterImage image, List<Event> events) {
    List<Handover> changed = new ArrayList<>();
    for (Event event : events) {
      if (event instanceof PartitionSet set) {
        PartitionId id = new PartitionId(set.topicId(), set.index());
        PartitionState before = image.partition(id);
        if (before != null && !before.leaderless() && before.leader() != set.leader()) {
          changed.add(new Handover(id, before.partitionEpoch(), before.leader(), set.leader()));
        }
      }
    }
    return changed;
  }

  private static List<Step> steps(ClusterImage newest, List<Event> events, boolean divisible) {
    Features.requireReadable(newest, events);
    checkEpochs(newest, events);
    int most = divisible ? ENTRY_EVENTS_MAX : events.size();
    List<Step> steps = new ArrayList<>();
    ClusterImage image = newest;
    for (int from = 0; from < events.size(); from += most) {
      List<Event> some = events.subList(from, Math.min(events.size(), from + most));
      image = image.with(some);
      steps.add(new Step(EventCodec.encode(some), image));
    }
    return steps;
  }

  /// Brokers and clients discard a partition state whose epochs are not the newest.
  private static void checkEpochs(ClusterImage image, List<Event> events) {
    var partitions = new PartitionLookup(image);
    for (Event event : events) {
      if (event instanceof PartitionSet next
          && partitions.partition(new PartitionId(next.topicId(), next.index()))
              instanceof PartitionState last) {
        Invariant.ordered(
            last.partitionEpoch() + 1L, next.partitionEpoch(), "partition epochs must rise", next);
        Invariant.ordered(last.leaderEpoch(), next.leaderEpoch(), "leader epochs must rise", next);
        Invariant.check(
            next.leader() == last.leader() || next.leaderEpoch() > last.leaderEpoch(),
            "an epoch must have only one leader",
            next);
      }
    }
  }

  /// Answers in the order of the commands, up to one that still waits.
  private void answerWhatIsCommitted() {
    while (!pending.isEmpty() && pending.element().awaited == 0) {
      Pending<?> first = pending.remove();
      if (pending.isEmpty()) {
        newest = committed.image();
      }
      first.answer();
    }
  }

  /// A command in the queue.
  ///
  /// @param decide runs on any thread, and returns the task to run on the loop
  private record Undecided(Reply<?> reply, long items, Function<ClusterImage, Runnable> decide) {}

  /// An entry, and the image after it.
  private record Step(ByteBuffer entry, ClusterImage image) {}

  /// A command that was decided, and whose response waits for the commit. Owned by its controller.
  private final class Pending<A> implements Proposal {
    private final Command<A> command;
    private final Decision<A> decision;
    private final Reply<A> reply;
    private int awaited;
    private int proposed;
    private @Nullable Rejection rejection;

    Pending(Command<A> command, Decision<A> decision, Reply<A> reply, int steps) {
      this.command = command;
      this.decision = decision;
      this.reply = reply;
      this.awaited = Math.max(1, steps);
    }

    void propose(List<Step> steps) {
      for (int i = 0; i < steps.size() && active; i++) {
        ClusterImage before = newest;
        newest = steps.get(i).image();
        version++;
        proposed++;
        if (command.urgent()) {
          consensus.proposeUrgent(steps.get(i).entry(), this);
        } else {
          consensus.propose(steps.get(i).entry(), this);
        }
        if (rejection != null) {
          newest = before;
          proposed--;
          arrived(steps.size() - i);
          return;
        }
      }
    }

    @Override
    public void committed(long index) {
      arrived(1);
    }

    @Override
    public void refused(Rejection why) {
      if (decision.events().isEmpty()) {
        rejection = why;
        arrived(1);
      } else if (why != Rejection.UNCERTAIN) {
        rejection = why;
      } else if (pending.contains(this)) {
        deactivate();
      }
    }

    private void arrived(int outcomes) {
      awaited -= outcomes;
      Invariant.ordered(0, awaited, "each proposal must have only one outcome", command);
      answerWhatIsCommitted();
    }

    void answer() {
      if (rejection == null) {
        decision.notes().forEach(this::log);
        reply.answered(decision.answer(), committed.index());
      } else if (proposed > 0) {
        reply.failed("the metadata log accepted only part of the change", true);
      } else {
        reject(rejection);
      }
    }

    private void reject(Rejection why) {
      switch (why) {
        case NOT_LEADER, UNCERTAIN -> reply.failed("the controller changed", false);
        case BUSY -> reply.failed("the controller is busy", false);
        case FULL -> reply.answered(command.refused(Verdict.DISK_FULL), 0);
        case TOO_LARGE -> reply.answered(command.refused(Verdict.TOO_LARGE), 0);
      }
    }

    private void log(Note note) {
      if (note.warns()) {
        LOG.warn(note.text());
      } else {
        LOG.info(note.text());
      }
    }
  }
}
