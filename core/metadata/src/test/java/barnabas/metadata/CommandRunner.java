package barnabas.metadata;

import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.AlterIsr;
import barnabas.metadata.command.ChangeBrokerState;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.Command.Decision;
import barnabas.metadata.command.Command.Situation;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.Drained;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Requester;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.sim.ports.SimRandomness;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Applies commands to an image one at a time, without a log, to test the controller's decisions.
public final class CommandRunner {
  public ClusterImage image = ClusterImage.EMPTY;
  public Configs configs;
  public List<Event> last = List.of();
  public List<String> warnings = List.of();
  public List<String> lines = List.of();
  public ClusterDelta delta;
  Drained drained = Drained.ALL;
  private final SimRandomness randomness;

  public CommandRunner(long seed, SortedMap<String, String> fixed) {
    randomness = new SimRandomness(seed);
    configs = new Configs(MetadataNode.CATALOGUE, 1, fixed);
  }

  public CommandRunner() {
    this(1, new TreeMap<>());
  }

  /// Sets the level of `barnabas.version` at which replicas move.
  public CommandRunner finalized() {
    return level(Features.MOVES_LEVEL);
  }

  public CommandRunner level(short level) {
    image = image.with(List.of(new FeatureSet(Features.BARNABAS_VERSION, level, List.of())));
    return this;
  }

  public CommandRunner brokers(int count) {
    for (int id = 1; id <= count; id++) {
      decide(MetadataNode.broker(image, id, true));
    }
    return this;
  }

  public <A> A decide(Command<A> command) {
    Decision<A> decision =
        command.decide(
            new Situation(
                image, configs, Requester.of(configs), 1, randomness, drained, List.of(1, 9)));
    last = decision.events();
    lines = decision.notes().stream().map(Command.Note::text).toList();
    warnings =
        decision.notes().stream().filter(Command.Note::warns).map(Command.Note::text).toList();
    delta = ClusterDelta.of(0, image, image.with(last), last);
    image = delta.after();
    return decision.answer();
  }

  public CreateTopics.Made create(CreateTopics.Wanted wanted) {
    return decide(new CreateTopics(List.of(wanted), false)).topics().getFirst();
  }

  public Verdict created(String name, int partitions, int factor, String... configs) {
    return create(MetadataNode.topic(name, partitions, factor, configs)).refusal();
  }

  public Verdict alter(
      ConfigResource resource, String key, AlterConfigs.ChangeKind action, String value) {
    return decide(alteration(resource, key, action, value)).resources().getFirst().refusal();
  }

  public static AlterConfigs alteration(
      ConfigResource resource, String key, AlterConfigs.ChangeKind action, String value) {
    return new AlterConfigs(
        List.of(
            new AlterConfigs.Change(
                resource, List.of(new AlterConfigs.Operation(key, action, value)))),
        false,
        false);
  }

  public void set(Broker.State state, int... ids) {
    for (int id : ids) {
      decide(new ChangeBrokerState(id, MetadataNode.epoch(image, id), state, "a test"));
    }
  }

  /// Makes a topic of one partition.
  public PartitionId assigned(String name, Integer... replicas) {
    var wanted =
        new CreateTopics.Wanted(
            name, -1, -1, new TreeMap<>(Map.of(0, List.of(replicas))), List.of());
    return new PartitionId(create(wanted).topicId(), 0);
  }

  public int minIsr(String topic, int index) {
    return configs.inSyncReplicasMin(image, topic, image.topic(topic).partitions().get(index));
  }

  /// Moves a topic's first partition; null cancels.
  public static MovePartitions move(String topic, List<Integer> target) {
    return new MovePartitions(List.of(new MovePartitions.Wanted(topic, 0, target)), true, "a test");
  }

  /// What the leader would ask for now.
  public AlterIsr alterIsr(PartitionId id, Integer... isr) {
    PartitionState state = image.partition(id);
    var members =
        Stream.of(isr)
            .map(each -> new AlterIsr.Member(each, MetadataNode.epoch(image, each)))
            .toList();
    return new AlterIsr(
        state.leader(),
        MetadataNode.epoch(image, state.leader()),
        List.of(new AlterIsr.Change(id, state.leaderEpoch(), state.partitionEpoch(), members)));
  }
}
