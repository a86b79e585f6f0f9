package barnabas.quorum;

import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.quorum.raft.EntryCodec;
import barnabas.quorum.raft.Greeting;
import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Raft;
import barnabas.quorum.raft.RaftMessage;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Writer;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The quorum's network layer: connects to peers, exchanges handshakes (*greetings*), and decides
/// which peers may talk to Raft. Owned by the quorum's loop. A node that has no controller listener
/// and knows no other node has no transport.
///
/// Links may open at any time. Greetings are sent once the disk has been read, and a link is
/// admitted once both ends belong to the same cluster.
final class Transport implements Channel.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Transport.class);

  /// How long startup waits for unresponsive voters, any of which may know that this node's disk is
  /// an older copy.
  private static final int WITNESS_TICKS = 3;

  /// How long a standalone node with an empty disk retries unreachable bootstrap servers. The JDK
  /// caches a failed DNS lookup for 10 s.
  private static final int STANDALONE_TICKS = 15_000 / Raft.TICK_MS;

  /// The interval for rechecking addresses, and for writes that contain only peers' write counts.
  private static final int CHORE_TICKS = 10;

  private final Links links;
  private final Discovery discovery;
  private final Owner owner;
  private final Channels channels;
  private final WaitLogger waiting;
  private final long life;
  private @Nullable Local local;
  private @Nullable Running running;
  private VoterSet voters = VoterSet.NONE;
  private String awaited = "its disk";
  private boolean joining;
  private boolean admitting;
  private boolean superseded;
  private int fence;
  private long ticks;

  /// The transport's callbacks to the node.
  interface Owner {
    /// Persists the node's cluster membership, and then calls [Transport#run].
    void join(Formation.Join cluster);

    void refuse(String reason);

    /// Reports that a peer belongs to a later recovery of this node's cluster.
    void superseded(int recoveries);

    /// Reports that there is work for the next tick.
    void needsTicks();
  }

  /// @param life the id of this process run, different at each startup
  Transport(Links links, Discovery discovery, long life, Owner owner) {
    this.links = links;
    this.discovery = discovery;
    this.owner = owner;
    this.life = life;
    this.channels = new Channels(links, this);
    this.waiting = new WaitLogger(links.nodeId());
    links.serve(Service.QUORUM, () -> channels);
  }

  /// Starts looking for a cluster, after the disk was found to belong to none.
  ///
  /// @param clusterId the expected cluster id; empty to accept any
  /// @param recoveriesMin see [RecoveryFence]
  void seek(Voter self, String clusterId, int recoveriesMin, WriteAheadLog store) {
    fence = recoveriesMin;
    local = new Local(self, clusterId, store);
    changed();
  }

  /// Starts serving Raft, once the node belongs to a cluster.
  void run(Voter self, String clusterId, WriteAheadLog store, Driver driver) {
    local = new Local(self, clusterId, store);
    running = new Running(driver, new Routes(driver, channels, store.state().counts()));
    voters = driver.raft().voters();
    waiting.end();
    changed();
  }

  void send(NodeKey to, RaftMessage message) {
    Objects.requireNonNull(running).routes.send(to, message);
  }

  /// A node's address, preferring one that is known to work.
  @Nullable Peer peer(int nodeId) {
    if (local == null) {
      return null;
    }
    for (var answer : channels.answers().entrySet()) {
      if (answer.getValue().key().nodeId() == nodeId && belongs(answer.getValue())) {
        return channels.peerAt(answer.getKey());
      }
    }
    Voter reported = running == null ? null : running.routes.listening(nodeId);
    return reported != null
        ? peerOf(reported)
        : contacts().stream().filter(peer -> peer.nodeId() == nodeId).findFirst().orElse(null);
  }

  boolean needsTicks() {
    return local != null && (running == null || !channels.isEmpty());
  }

  void tick() {
    ticks++;
    boolean hasLeader = running != null && running.driver.hasLeader();
    channels.all().forEach(channel -> channel.tick(!hasLeader));
    if (running != null) {
      tend(running);
    } else if (local != null && discovery.isOnlyFirstVoter(local.self)) {
      review();
    }
    if (hasLeader) {
      waiting.end();
    } else {
      waiting.tick(() -> running == null ? awaited : WaitLogger.forLeader(running.driver.raft()));
    }
  }

  void close() {
    local = null;
    channels.close();
  }

  @Override
  public void opened(Channel channel) {
    if (local != null) {
      greet(channel);
      owner.needsTicks();
    }
  }

  @Override
  public void greeted(Channel channel) {
    if (local != null && running != null) {
      if (isSecondCluster(channel.peer())) {
        refuseSecondCluster(channel.peer());
        return;
      }
      warnOfForeignPeer(channel.peer());
      if (channel.wasDialled()) {
        channels.dial(contacts());
      }
    }
    review();
  }

  @Override
  public void counted(Channel channel, long writeCount) {
    if (channel.isGreeted() && belongs(channel.peer())) {
      state()
          .counts()
          .observe(new WriteCounts.Seen(channel.peer().key(), channel.peer().life(), writeCount));
    }
  }

  @Override
  public void received(Channel channel, RaftMessage message) {
    try {
      Objects.requireNonNull(running).routes.received(channel, message);
    } catch (MalformedMessageException e) {
      LOG.warn("closing the link to node {}: {}", channel.peerId(), e.getMessage());
      channel.close(e.toString());
    }
  }

  @Override
  public void closed(Channel channel) {
    if (running != null) {
      running.routes.closed(channel);
    }
  }

  @Override
  public void unreached(int deadId) {
    if (running != null && !admitting) {
      review();
    } else if (running != null && deadId != Peer.ANY) {
      running.routes.refused(deadId);
    }
  }

  private void tend(Running node) {
    node.routes.sendWriteCount();
    if (!voters.equals(node.driver.raft().voters())) {
      voters = node.driver.raft().voters();
      changed();
    } else if (!admitting) {
      review();
    } else if (ticks % CHORE_TICKS == 0) {
      channels.dial(contacts());
      if (local().store.hasUnwrittenCounts()) {
        node.driver.input().storeAgain();
      }
    }
  }

  private void changed() {
    channels.dial(contacts());
    channels.all().forEach(this::greet);
    review();
  }

  /// Admits channels or advances cluster formation, based on the greetings so far.
  private void review() {
    if (local != null && running != null) {
      admit(running);
    } else if (local != null && !joining) {
      switch (new Formation(discovery, local.self, local.clusterId, isBlank(), fence)
          .decide(channels.answers(), channels.missing(), ticks >= STANDALONE_TICKS)) {
        case Formation.Wait wait -> awaited = wait.what();
        case Formation.Refuse refuse -> owner.refuse(refuse.reason());
        case Formation.Join cluster -> {
          joining = true;
          awaited = "its disk";
          channels.all().forEach(this::greet);
          owner.join(cluster);
        }
      }
    }
  }

  private void admit(Running node) {
    if (isSuperseded()) {
      return;
    }
    List<Channel> fresh =
        channels.all().stream()
            .filter(each -> each.isGreeted() && !each.isAdmitted() && belongs(each.peer()))
            .toList();
    fresh.forEach(channel -> checkOwnDisk(channel.peer(), node.driver));
    admitting = admitting || ticks >= WITNESS_TICKS || channels.allWereTried();
    if (admitting && !node.driver.isBeyondRepair()) {
      fresh.stream().filter(Channel::isGreeted).forEach(node.routes::admit);
    }
  }

  /// Tells the owner once if a peer belongs to a later recovery.
  private boolean isSuperseded() {
    Lineage own = Lineage.of(state().founders());
    for (Channel channel : channels.all()) {
      if (!superseded && channel.isGreeted() && channel.peer().lineage().supersedes(own)) {
        superseded = true;
        owner.superseded(channel.peer().lineage().recoveries());
      }
    }
    return superseded;
  }

  private void checkOwnDisk(PeerInfo witness, Driver driver) {
    NodeKey self = local().self.key();
    for (Greeting.Seen seen : witness.greeting().seen()) {
      if (seen.directoryId().equals(self.directoryId())
          && seen.life() != life
          && state().counts().revealsLoss(seen.writeCount())) {
        LOG.warn(
            "the metadata of node {} is an older copy: node {} has seen a later state of"
                + " that disk. It counts towards no majority until it has caught up",
            self.nodeId(),
            witness.key().nodeId());
        driver.input().outdated();
      }
    }
  }

  private boolean belongs(PeerInfo peer) {
    return local != null
        && peer.hasJoined()
        && peer.stemsFrom(state().founders())
        && peer.key().nodeId() != local.self.nodeId();
  }

  private boolean isInOtherCluster(PeerInfo peer) {
    return peer.hasJoined() && !peer.stemsFrom(state().founders());
  }

  /// Whether this node is the only voter of a cluster that it has formed on an empty disk, while
  /// another disk of this node votes in the peer's cluster.
  private boolean isSecondCluster(PeerInfo peer) {
    NodeKey self = local().self.key();
    return isOnlyVoter()
        && isInOtherCluster(peer)
        && !isRelated(peer)
        && peer.voters().voting().size() > 1
        && peer.voters().nodeIds().contains(self.nodeId());
  }

  /// Whether a recovery lies between the peer's metadata and this node's.
  private boolean isRelated(PeerInfo peer) {
    Lineage own = Lineage.of(state().founders());
    return own.supersedes(peer.lineage()) || peer.lineage().supersedes(own);
  }

  private void refuseSecondCluster(PeerInfo peer) {
    owner.refuse(
        ("node %1$d has formed a second cluster on an empty disk: node %2$d belongs to the"
                + " original cluster, in which node %1$d is a voter. Records written here since then"
                + " exist on no other node. To copy them, start this node on other ports and without"
                + " controller.quorum.bootstrap.servers; then empty the log directories and start"
                + " with initial.controllers=none")
            .formatted(local().self.nodeId(), peer.key().nodeId()));
  }

  private boolean isOnlyVoter() {
    return local != null && voters.nodeIds().equals(List.of(local.self.nodeId()));
  }

  /// The configured bootstrap servers that are up and can't be in this node's cluster. A refusal
  /// counts only for a lone voter: in a larger cluster it may be that of a node that was removed.
  List<String> bootstrapFaults() {
    List<String> faults = new ArrayList<>();
    Map<Network.Address, PeerInfo> answers = channels.answers();
    for (Network.Address address :
        running == null ? List.<Network.Address>of() : discovery.bootstrap()) {
      PeerInfo peer = answers.get(address);
      if (peer != null && isInOtherCluster(peer)) {
        faults.add(address + " belongs to a cluster that was formed separately");
      }
      channels.missing().stream()
          .filter(
              each ->
                  isOnlyVoter() && each.address().equals(address) && !each.rejection().isEmpty())
          .forEach(each -> faults.add(address + " refuses this node: " + each.rejection()));
    }
    return faults;
  }

  private void warnOfForeignPeer(PeerInfo peer) {
    int ownId = local().self.nodeId();
    if (peer.key().nodeId() == ownId && peer.life() != life) {
      LOG.error("ignoring another process that also has node.id {}", ownId);
    } else if (isRelated(peer)) {
      LOG.warn(
          "node {} ignores node {}: the one with metadata from before the cluster's recovery needs 'barnabas cluster rejoin'",
          ownId,
          peer.key().nodeId());
    } else if (isInOtherCluster(peer)) {
      LOG.error(
          "node {} ignores node {}: their clusters were formed separately, so their metadata differs. Empty the log directories of the node that is to join the other",
          ownId,
          peer.key().nodeId());
    }
  }

  /// The configured peers, plus the voters known to this node or to a node it has dialled. Other
  /// addresses of a configured voter are tried only after its configured address has failed for a
  /// while.
  private List<Peer> contacts() {
    Voter self = local().self;
    Map<Network.Address, PeerInfo> answers = channels.answers();
    List<Voter> known = new ArrayList<>(voters.voting());
    answers.values().stream()
        .filter(this::belongs)
        .forEach(peer -> known.addAll(peer.voters().voting()));
    List<Peer> contacts = new ArrayList<>(discovery.voters());
    for (Peer configured : discovery.voters()) {
      if (ticks < CHORE_TICKS || answers.containsKey(configured.address())) {
        known.removeIf(voter -> voter.nodeId() == configured.nodeId());
      }
    }
    discovery.bootstrap().forEach(address -> contacts.add(new Peer(Peer.ANY, address)));
    for (Voter voter : known) {
      if (voter.address() != null) {
        contacts.add(peerOf(voter));
      }
    }
    contacts.removeIf(
        peer -> peer.nodeId() == self.nodeId() || peer.address().equals(self.address()));
    return contacts;
  }

  private Peer peerOf(Voter listening) {
    return links.peer(
        listening.nodeId(), listening.listener(), Objects.requireNonNull(listening.address()));
  }

  private void greet(Channel channel) {
    Writer sender = new Writer();
    EntryCodec.NEWEST.writeVoter(sender, local().self);
    List<Greeting.Seen> seen =
        state().counts().seen().stream()
            .filter(each -> each.key().nodeId() == channel.peerId())
            .map(
                each -> new Greeting.Seen(each.key().directoryId(), each.life(), each.writeCount()))
            .toList();
    channel.send(
        new Greeting(
            sender.toBuffer(),
            life,
            local().clusterId,
            isBlank(),
            discovery.voterIds(),
            EntryCodec.encode(state().founders()),
            EntryCodec.encode(voters),
            seen));
  }

  private boolean isBlank() {
    return running == null && !joining && !state().ballot().outdated();
  }

  private VoterState state() {
    return local().store.state();
  }

  private Local local() {
    return Objects.requireNonNull(local, "the disk is not open");
  }

  private record Local(Voter self, String clusterId, WriteAheadLog store) {}

  private record Running(Driver driver, Routes routes) {}
}
