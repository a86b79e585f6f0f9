package barnabas.metadata.controller;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import barnabas.link.Link;
import barnabas.metadata.command.Drained;
import barnabas.metadata.command.Handover;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.schema.DrainRequest;
import barnabas.metadata.schema.DrainResponse;
import barnabas.metadata.schema.Heartbeat;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Before a planned leader change, asks the leaders to *drain*: to pause appends until their
/// successors have caught up (ADR 21). Owned by the quorum's loop.
final class DrainRequests {
  private static final Logger LOG = LoggerFactory.getLogger(DrainRequests.class);

  /// Partitions in one message, which has at most 64 KiB.
  private static final int MESSAGE_PARTITIONS_MAX = 1_000;

  /// A response that takes longer postpones its partitions' change.
  private static final long ANSWER_MS_MAX = LocalLeaders.DRAIN_MS_MAX + 250;

  private final Loop loop;
  private final int nodeId;
  private final ImageFollower committed;
  private final LocalLeaders local;
  private final Map<Integer, Peer> brokers = new TreeMap<>();
  private final Map<Long, Asked> requests = new TreeMap<>();
  private long lastRequestId;

  /// A broker to which drain requests are sent.
  ///
  /// @param drains false for a broker of release 0.2, whose leaders are changed without a drain
  private record Peer(Link link, boolean drains) {}

  DrainRequests(Loop loop, int nodeId, ImageFollower committed, LocalLeaders local) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.committed = committed;
    this.local = local;
  }

  void heard(Link link, Heartbeat beat) {
    brokers.put(link.peerId(), new Peer(link, beat.drains()));
  }

  /// A broker may run another release by the next term.
  void forgetBrokers() {
    brokers.clear();
  }

  void answered(DrainResponse response) {
    Asked asked = requests.get(response.requestId());
    if (asked != null) {
      answered(
          response.requestId(),
          IntStream.range(0, asked.handovers.size())
              .filter(Set.copyOf(response.drained())::contains)
              .mapToObj(asked.handovers::get)
              .toList());
    }
  }

  /// Drains the leaders of some partitions. `done` may run before this returns.
  void drain(List<Handover> handovers, Consumer<Drained> done) {
    Round round = new Round(done);
    handovers.stream()
        .collect(groupingBy(Handover::leaderId, TreeMap::new, toList()))
        .forEach(
            (leader, led) -> {
              for (int from = 0; from < led.size(); from += MESSAGE_PARTITIONS_MAX) {
                int to = Math.min(led.size(), from + MESSAGE_PARTITIONS_MAX);
                ask(leader, led.subList(from, to), round);
              }
            });
    round.arrived();
  }

  private void ask(int leader, List<Handover> handovers, Round round) {
    Peer peer = brokers.get(leader);
    if (leader == nodeId) {
      long requestId = round.expect(handovers);
      local.drain(handovers, drained -> answered(requestId, drained));
    } else if (peer == null || !peer.link.isOpen()) {
      LOG.info("broker {} is not connected to the controller, so it keeps its leaderships", leader);
    } else if (peer.drains) {
      List<DrainRequest.Planned> planned = handovers.stream().map(DrainRequests::planned).toList();
      long requestId = round.expect(handovers);
      peer.link.send(new DrainRequest(requestId, committed.index(), planned)::write);
    } else {
      round.drained.addAll(handovers);
    }
  }

  private void answered(long requestId, List<Handover> drained) {
    Asked asked = requests.remove(requestId);
    if (asked != null) {
      asked.round.drained.addAll(drained);
      asked.round.arrived();
    }
  }

  private static DrainRequest.Planned planned(Handover handover) {
    PartitionId id = handover.id();
    return new DrainRequest.Planned(
        id.topicId(), id.index(), handover.partitionEpoch(), handover.successorId());
  }

  private record Asked(Round round, List<Handover> handovers) {}

  /// The requests of one call of [#drain].
  private final class Round {
    private final Consumer<Drained> done;
    private final List<Handover> drained = new ArrayList<>();
    private int awaited = 1;

    Round(Consumer<Drained> done) {
      this.done = done;
    }

    long expect(List<Handover> handovers) {
      long requestId = ++lastRequestId;
      awaited++;
      requests.put(requestId, new Asked(this, handovers));
      loop.after(ANSWER_MS_MAX, () -> answered(requestId, List.of()));
      return requestId;
    }

    void arrived() {
      if (--awaited == 0) {
        done.accept(Drained.of(drained));
      }
    }
  }
}
