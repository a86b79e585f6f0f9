package barnabas.sim.workload;

import barnabas.client.TopicPartition;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.scenario.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// Holds all clients of a simulation and dispatches client actions to them. Owned by the
/// simulation.
public final class Workload {
  private final WorkloadContext stage;
  private final List<WriterClient> writers = new ArrayList<>();
  private final List<ReaderClient> readers = new ArrayList<>();
  private final List<GroupMembers> groups = new ArrayList<>();
  private final List<RepeaterClient> repeaters = new ArrayList<>();
  private final List<TransactorClient> transactors = new ArrayList<>();
  private final List<TransformerInstances> pipelines = new ArrayList<>();
  private final List<AdminClient> admins = new ArrayList<>();

  public Workload(WorkloadContext stage, Scenario scenario) {
    this.stage = stage;
    for (int i = 0; i < scenario.clusters(); i++) {
      admins.add(new AdminClient(stage, i));
    }
  }

  /// Creates the first topics.
  public void prepare(Scenario scenario) {
    scenario.topics().forEach(this::create);
  }

  /// Brings the others in, once the first topics are there.
  public void enter(Scenario scenario) {
    for (Scenario.Writer writer : scenario.writers()) {
      writers.add(new WriterClient(stage, writers.size(), writer));
    }
    for (Scenario.Reader reader : scenario.readers()) {
      int partitions =
          scenario.topics().stream()
              .filter(topic -> topic.name().equals(reader.topic()))
              .findFirst()
              .orElseThrow()
              .partitions();
      readers.add(new ReaderClient(stage, readers.size(), reader, partitions));
    }
    if (Seeds.hasTiering(scenario.seed())) {
      new RemoteReadClient(stage).start(scenario.safetyMs());
    }
    for (Scenario.Group group : scenario.groups()) {
      groups.add(new GroupMembers(stage, groups.size(), group));
    }
    for (Scenario.Repeater repeater : scenario.repeaters()) {
      repeaters.add(new RepeaterClient(stage, repeaters.size(), repeater));
    }
    for (Scenario.Transactor transactor : scenario.transactors()) {
      transactors.add(new TransactorClient(stage, transactors.size(), transactor));
    }
    scenario
        .pipelines()
        .forEach(pipeline -> pipelines.add(new TransformerInstances(stage, pipeline)));
  }

  private void create(Scenario.Topic topic) {
    admins.get(topic.broker()).create(topic);
  }

  /// Passes an action to its client.
  public void perform(Event.ClientAction action) {
    stage.chronicle().log(() -> "ACTION " + action);
    switch (action) {
      case Event.Write write -> writers.get(write.writer()).write(write);
      case Event.Schedule(Event.Write write, long delayMs) ->
          writers.get(write.writer()).schedule(write, delayMs);
      case Event.RestartWriter(int writer) -> writers.get(writer).restart();
      case Event.Rewind(int reader) -> readers.get(reader).rewind();
      case Event.Join(int group) -> groups.get(group).join();
      case Event.Leave(int group) -> groups.get(group).leave();
      case Event.Die(int group) -> groups.get(group).die();
      case Event.CommitLate(int group) -> groups.get(group).commitLate();
      case Event.Send(int repeater, boolean again) -> repeaters.get(repeater).send(again);
      case Event.Transact transact -> transactors.get(transact.transactor()).transact(transact);
      case Event.StartTransformer(int pipeline) -> pipelines.get(pipeline).start();
      case Event.KillTransformer(int pipeline) -> pipelines.get(pipeline).kill();
      case Event.StallTransformer stall -> pipelines.get(stall.pipeline()).stall(stall);
      case Event.CreateTopic(Scenario.Topic topic) -> create(topic);
      case Event.DeleteTopic(int broker, String topic) -> admins.get(broker).delete(topic);
      case Event.RemakeTopic(int broker, String topic, int partitions) ->
          admins.get(broker).remake(topic, partitions);
      case Event.Grow(int broker, String topic, int partitions) ->
          admins.get(broker).grow(topic, partitions);
      case Event.Trim(int broker, String topic, int partition, int percent) ->
          admins.get(broker).trim(topic, partition, percent);
      case Event.Configure(int broker, String topic, String key, String value) ->
          admins.get(broker).configure(topic, key, value);
      case Event.MoveHold(int broker, String group, String topic, int partition, int behindEnd) ->
          admins.get(broker).moveHold(group, topic, partition, behindEnd);
      case Event.Commit(int broker, String group, String topic, long offset) ->
          admins.get(broker).commit(group, topic, offset);
    }
  }

  public List<GroupMembers> groups() {
    return List.copyOf(groups);
  }

  public List<TransformerInstances> pipelines() {
    return List.copyOf(pipelines);
  }

  public boolean adminsIdle() {
    return admins.stream().allMatch(AdminClient::idle);
  }

  /// Whether all producers and admin clients have finished their work.
  public boolean changesAreOver() {
    return adminsIdle()
        && writers.stream().allMatch(writer -> writer.undelivered() == 0)
        && transactors.stream().allMatch(TransactorClient::idle)
        && repeaters.stream().allMatch(RepeaterClient::idle);
  }

  /// Whether all readers and groups have reached the ends of their partitions, and each partition
  /// has one owner in each group that reads it.
  public boolean haveRead(SortedMap<TopicPartition, Long> ends) {
    return readers.stream().allMatch(reader -> reader.hasRead(ends))
        && groups.stream().allMatch(group -> group.settled(ends));
  }

  /// Makes every producer write once more, to a topic that stays.
  public void writeOnceMore(Scenario scenario) {
    for (int i = 0; i < writers.size(); i++) {
      int broker = scenario.writers().get(i).broker();
      for (Scenario.Topic topic : scenario.topics()) {
        if (topic.broker() == broker) {
          writers.get(i).write(new Event.Write(i, topic.name(), 2, 20, true));
        }
      }
    }
    repeaters.forEach(repeater -> repeater.send(true));
    repeaters.forEach(repeater -> repeater.send(false));
    for (int i = 0; i < transactors.size(); i++) {
      perform(
          new Event.Transact(
              i, scenario.transactors().get(i).partitions(), true, 0, Event.Finish.COMMIT_AT_LAST));
    }
  }

  /// Describes the operations that are still in flight.
  public String state() {
    List<String> words = new ArrayList<>();
    admins.stream().filter(a -> !a.idle()).forEach(a -> words.add(a.session() + " is busy"));
    writers.stream()
        .filter(w -> w.undelivered() > 0)
        .forEach(w -> words.add(w.session() + " has " + w.undelivered() + " undelivered"));
    repeaters.stream().filter(r -> !r.idle()).forEach(r -> words.add(r.session() + " is busy"));
    transactors.stream().filter(x -> !x.idle()).forEach(x -> words.add(x.session() + " is busy"));
    pipelines.forEach(pipeline -> words.add(pipeline.state()));
    readers.forEach(reader -> words.add(reader.state()));
    groups.forEach(group -> words.add(group.state()));
    return String.join(", ", words);
  }

  /// Ends those that only read.
  public void closeReaders() {
    readers.forEach(ReaderClient::close);
    groups.forEach(GroupMembers::close);
  }

  /// Ends the others.
  public void closeWriters() {
    writers.forEach(WriterClient::close);
    admins.forEach(AdminClient::close);
  }
}
