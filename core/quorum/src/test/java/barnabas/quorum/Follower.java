package barnabas.quorum;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.link.Links;
import barnabas.quorum.Consensus.Entry;
import barnabas.quorum.Consensus.Leadership;
import barnabas.quorum.Consensus.Proposal;
import barnabas.quorum.Consensus.Rejection;
import barnabas.quorum.Consensus.Snapshot;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A voter on a simulated node and a state machine that follows it: its state is the list of all
/// entries, as text.
final class Follower implements Consensus.Listener {
  static final String DISK = "data";

  final List<String> state = new ArrayList<>();
  final List<String> acknowledged = new ArrayList<>();
  final List<Rejection> refusals = new ArrayList<>();
  final List<String> failures = new ArrayList<>();
  final List<Long> reads = new ArrayList<>();
  final int id;
  final SimLoop loop;
  final Quorum voter;
  Leadership leadership = new Leadership(0, Leadership.NOBODY);
  boolean started;
  long lastIndex;
  long applyMs;
  int snapshots;
  int restored;

  Follower(SimNode node, QuorumSettings settings) {
    this(node, settings, new Identity.Wanted(null, 1));
  }

  Follower(SimNode node, QuorumSettings settings, Identity.Wanted wanted) {
    this(node, settings, wanted, Discovery.ALONE, null);
  }

  Follower(
      SimNode node,
      QuorumSettings settings,
      Identity.Wanted wanted,
      Discovery discovery,
      Network.@Nullable Address listener) {
    id = wanted.nodeId();
    loop = node.loop("quorum");
    Links links = new Links(loop, node.network(), id);
    voter = new Quorum(links, node.disk(DISK), node.randomness(), settings, wanted, discovery);
    loop.post(listener == null ? this::start : () -> listen(node, links, listener));
  }

  private void listen(SimNode node, Links links, Network.Address address) {
    voter.advertise("CONTROLLER", address);
    node.network()
        .listen(
            loop,
            address,
            List.of(loop),
            _ -> links.accept(),
            Outcome.of(_ -> start(), cause -> failures.add(cause.toString())));
  }

  private void start() {
    started = true;
    voter.start(this);
  }

  Uuid directoryId() {
    return voter.identity().directoryId();
  }

  /// Whether that node, with its present disk, is among the voters that this one knows.
  boolean countsAsVoter(Follower node) {
    return voter.status().voters().stream()
        .anyMatch(each -> each.directoryId().equals(node.directoryId()));
  }

  void read() {
    loop.post(() -> voter.read(outcome(reads::add)));
  }

  void proposeUrgent(String entry) {
    loop.post(
        () ->
            voter.proposeUrgent(UTF_8.encode(entry), outcome(index -> acknowledge(entry, index))));
  }

  void propose(String... entries) {
    loop.post(() -> List.of(entries).forEach(this::proposeNow));
  }

  void proposeNow(String entry) {
    voter.propose(UTF_8.encode(entry), outcome(index -> acknowledge(entry, index)));
  }

  private void acknowledge(String entry, long index) {
    if (!state.getLast().equals(entry) || index != lastIndex) {
      throw new AssertionError("answered " + entry + " before the listener heard it");
    }
    acknowledged.add(entry);
  }

  private Proposal outcome(Consumer<Long> done) {
    return new Proposal() {
      @Override
      public void committed(long index) {
        done.accept(index);
      }

      @Override
      public void refused(Rejection refusal) {
        refusals.add(refusal);
      }
    };
  }

  boolean leads() {
    return leadership.leads(id);
  }

  @Override
  public void restored(long index, List<ByteBuffer> pieces, Runnable applied) {
    restored++;
    state.clear();
    pieces.forEach(piece -> state.add(UTF_8.decode(piece.duplicate()).toString()));
    lastIndex = index;
    applied.run();
  }

  @Override
  public void committed(Entry entry, Runnable applied) {
    if (entry.index() <= lastIndex) {
      throw new AssertionError("heard " + entry.index() + " after " + lastIndex);
    }
    lastIndex = entry.index();
    state.add(UTF_8.decode(entry.bytes()).toString());
    if (applyMs == 0) {
      applied.run();
    } else {
      loop.after(applyMs, applied);
    }
  }

  @Override
  public void leadership(Leadership changed) {
    leadership = changed;
  }

  @Override
  public Snapshot snapshot() {
    snapshots++;
    List<String> all = List.copyOf(state);
    return () -> all.stream().map(each -> ByteBuffer.wrap(each.getBytes(UTF_8))).toList();
  }

  @Override
  public void failed(NodeFailure reason) {
    failures.add(reason.getMessage());
  }
}
