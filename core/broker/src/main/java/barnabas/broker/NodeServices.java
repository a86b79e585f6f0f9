package barnabas.broker;

import barnabas.auth.Audit;
import barnabas.auth.ScramUsers;
import barnabas.auth.TokenKey;
import barnabas.auth.UserIdentity;
import barnabas.broker.activity.ActivityMonitor;
import barnabas.broker.api.ApiTable;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.coordination.Coordinators;
import barnabas.broker.measure.NodeMonitors;
import barnabas.broker.quota.Quotas;
import barnabas.broker.quota.RateWindows;
import barnabas.broker.session.AuthenticationContext;
import barnabas.broker.session.Interception;
import barnabas.broker.session.ListenerContext;
import barnabas.broker.session.ListenerLoops;
import barnabas.broker.session.LoopLoad;
import barnabas.broker.session.OpenSessions;
import barnabas.broker.session.RequestDispatcher;
import barnabas.broker.shard.AclAuthorizer;
import barnabas.broker.shard.OwnedStorage;
import barnabas.broker.shard.ReplicaSelector;
import barnabas.broker.shard.Replication;
import barnabas.broker.shard.SecurityUpdates;
import barnabas.broker.shard.Shard;
import barnabas.broker.shard.ShardTierHost;
import barnabas.broker.share.SharePartitions;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.world.Loop;
import barnabas.world.MemoryQueue;
import barnabas.world.Meter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The components that serve requests on each loop: authentication, API handlers, coordinators,
/// replication and monitors. Complete before the node starts; each is then owned by its loop.
final class NodeServices {
  private final NodeContext node;
  private final Ports ports;
  private final NodeSettings settings;
  private final List<Shard> shards;
  private final List<OwnedStorage> storages = new ArrayList<>();
  private final List<Replication> replications = new ArrayList<>();
  private final List<List<ListenerContext>> listenerContexts = new ArrayList<>();
  private final List<Coordinators> coordinators = new ArrayList<>();
  private final Map<Loop, AuthenticationContext> authenticationContexts = new LinkedHashMap<>();
  private final List<SharePartitions> shares;
  private final NodeMonitors watches;
  private final ActivityMonitor activity;
  private final List<SchemaLog> schemaLogs;
  private final Interception interception;
  private SecurityUpdates securityUpdates = new SecurityUpdates.None();

  NodeServices(NodeContext node, Interception interception) {
    this.node = node;
    this.ports = node.ports();
    this.settings = node.settings();
    this.shards = node.shards();
    this.interception = interception;
    shards.forEach(
        shard -> addAuthenticationContext(shard.loop(), () -> shard.image().users(), shard::image));
    addAuthenticationContext(ports.quorumLoop(), this::currentUsers, () -> node.metadata().image());

    ReplicaSelector.warnIfUnknown(settings.configs());
    shards.forEach(this::addReplicationAndCoordinators);
    enableTiering();
    List<Quotas> quotas = shards.stream().map(shard -> new Quotas(shard, rateWindows())).toList();
    Quotas.introduce(quotas);
    this.shares =
        SharePartitions.ofEach(
            shards, settings.configs(), ports.work(), coordinators, node::controllerClient);
    this.watches = new NodeMonitors(shards.getFirst(), coordinators);
    this.activity =
        new ActivityMonitor(
            shards.getFirst(),
            ports.work(),
            watches,
            node.disks(),
            ports.process(),
            this::connections);
    this.schemaLogs = shards.stream().map(this::newSchemaLog).toList();
    for (Shard shard : shards) {
      listenerContexts.add(listenerContexts(shard, quotas.get(shard.number())));
    }
  }

  /// The authentication context of a shard's loop, or of the quorum's loop.
  AuthenticationContext authenticationContext(Loop loop) {
    return Objects.requireNonNull(authenticationContexts.get(loop));
  }

  /// A shard's listener contexts, one for each listener.
  List<ListenerContext> listenerContexts(Shard shard) {
    return listenerContexts.get(shard.number());
  }

  /// Starts the periodic work. On the first shard's loop.
  void startTimers() {
    watches.start();
    shares.getFirst().watchDeadLetters();
  }

  ActivityMonitor activity() {
    return activity;
  }

  NodeMonitors watches() {
    return watches;
  }

  SecurityUpdates securityUpdates() {
    return securityUpdates;
  }

  /// On the shard's loop.
  void stopReplication(Shard shard) {
    if (!replications.isEmpty()) {
      replications.get(shard.number()).stop();
    }
  }

  void updateSecurityBy(SecurityUpdates updates) {
    securityUpdates = updates;
  }

  List<Coordinators> coordinators() {
    return coordinators;
  }

  SchemaLog schemaLog(Shard shard) {
    return schemaLogs.get(shard.number());
  }

  SchemaLog schemaLog() {
    return schemaLogs.getFirst();
  }

  /// The remote store, for use on a shard's loop.
  OwnedStorage storage(Shard shard) {
    return storages.get(shard.number());
  }

  private void enableTiering() {
    var shared =
        new ShardTierHost.Shared(
            ports.meter(),
            settings.configs(),
            settings.requestBytesMax() / 2,
            new HashMap<>(),
            new MemoryQueue(settings.requestBytesMax() / 4));
    for (Shard shard : shards) {
      var storage =
          new OwnedStorage(ports.remote(), shard, node.id(), OwnershipRenewer.intervalMs(node));
      storages.add(storage);
      shard
          .partitions()
          .tier(
              () ->
                  new ShardTierHost(
                      shard,
                      shared,
                      storage,
                      node.controllerClient(shard.loop()),
                      new SeededRandom(node.incarnation().low() + shard.number())));
    }
  }

  private void addReplicationAndCoordinators(Shard shard) {
    if (settings.cluster().interBrokerListener() != null) {
      replications.add(
          new Replication(
              shard, node.controllerClient(shard.loop()), settings.replicationBytesMax()));
    }
    coordinators.add(
        new Coordinators(
            shard,
            settings.configs(),
            new SeededRandom(node.random().nextLong()),
            node.controllerClient(shard.loop()),
            coordinators));
  }

  /// On the shard's loop.
  private int connections(Shard shard) {
    return listenerContexts(shard).stream().mapToInt(each -> each.sessions().count()).sum();
  }

  /// Each shard has one, since a link from another broker may arrive on any loop.
  private SchemaLog newSchemaLog(Shard shard) {
    return new SchemaLog(shard, settings.configs(), node.controllerClient(shard.loop()), ports);
  }

  private ScramUsers currentUsers() {
    return node.metadata().hasCaughtUp() ? node.metadata().image().users() : ScramUsers.unknown();
  }

  private void addAuthenticationContext(
      Loop loop, Supplier<ScramUsers> users, Supplier<ClusterImage> image) {
    Audit audit = new Audit(loop, ports.meter());
    TokenKey key = TokenKey.of(settings.configs().fixed());
    Consumer<UserIdentity> groups =
        AccessPolicy.of(settings.configs().fixed()) == null
            ? _ -> {}
            : new LastGroupsWriter(node.controllerClient(loop), image)::loggedIn;
    authenticationContexts.put(
        loop,
        new AuthenticationContext(
            loop, ports.work(), ports.randomness(), users, key, audit, groups));
  }

  private RateWindows rateWindows() {
    Configs configs = settings.configs();
    return new RateWindows(
        (int) configs.brokerNumber(ClusterImage.EMPTY, "quota.window.num"),
        (int) configs.brokerNumber(ClusterImage.EMPTY, "quota.window.size.seconds"),
        (int)
            (configs.brokerNumber(ClusterImage.EMPTY, "controller.quota.window.num")
                * configs.brokerNumber(
                    ClusterImage.EMPTY, "controller.quota.window.size.seconds")));
  }

  private List<ListenerContext> listenerContexts(Shard shard, Quotas quotas) {
    ApiContext apis =
        new ApiContext(
            shard,
            node.id(),
            node.controllerClient(shard.loop()),
            settings.configs(),
            List.copyOf(coordinators),
            shares.get(shard.number()),
            node.disks(),
            ports.logLevels(),
            ports.process(),
            this::securityUpdates,
            activity,
            (int) node.random().nextLong());
    RequestDispatcher requests = interception.before(shard.loop(), new ApiTable(apis));
    LoopLoad load = new LoopLoad(shard.loop());
    List<ListenerContext> made = new ArrayList<>();
    for (NodeSettings.Listener listener : settings.listeners()) {
      made.add(
          new ListenerContext(
              shard.loop(),
              listener.name(),
              listener.security(),
              authenticationContext(shard.loop()),
              settings.sessions(),
              shard.buffers(),
              shard.writers(),
              requests,
              AclAuthorizer.of(settings.configs(), shard::image, () -> shard.imageIndex() >= 0),
              shard.refusals(),
              quotas,
              shard.requests(),
              new OpenSessions(),
              listenerLoops(shard, made.size(), load)));
    }
    shard.onChange(
        delta -> {
          if (!delta.before().users().equals(delta.after().users())) {
            made.forEach(each -> each.sessions().reviewLogins());
          }
        });
    return made;
  }

  /// @param listener its place in the settings
  private @Nullable ListenerLoops listenerLoops(Shard shard, int listener, LoopLoad load) {
    Meter.Counter moves = ports.meter().counter("network_connections_moved");
    ListenerLoops.Sender sender =
        (loop, task) ->
            shard.send(
                shards.get(loop), () -> task.accept(listenerContexts.get(loop).get(listener)));
    return shards.size() == 1
        ? null
        : new ListenerLoops(shard.number(), shards.size(), load, moves, sender);
  }
}
