package barnabas.tools.admin;

import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeProducersResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the producer state of a topic's partitions.
@Command(
    name = "producers",
    description = "Shows the idempotent producers known to a topic's partitions.",
    footer = {
      "  ./barnabas topics producers flights",
      "  ./barnabas topics producers flights --partition 0 --json"
    })
public final class ProducersCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "TOPIC")
  String topic = "";

  @Mixin PartitionChoice partitions = new PartitionChoice();

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public ProducersCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (var admin = connecting.admin()) {
      var asked = new TreeSet<TopicPartition>();
      for (Topology.Partition one : Lookups.existingTopic(admin, topic).partitions()) {
        if (partitions.has(one.index())) {
          asked.add(new TopicPartition(topic, one.index()));
        }
      }
      if (asked.isEmpty()) {
        throw new ToolFailure(topic + " has no such partition");
      }
      SortedMap<TopicPartition, List<DescribeProducersResponse.ProducerState>> found =
          admin.ask((one, reply) -> one.describeProducers(asked, reply));
      var table =
          new Table("PARTITION", "PRODUCER", "EPOCH", "LAST SEQUENCE", "LAST BATCH", "OPEN FROM");
      found.forEach((partition, producers) -> producers.forEach(one -> add(table, partition, one)));
      table.print(terminal.out(), json, "no producers are known");
      return 0;
    }
  }

  private void add(
      Table table, TopicPartition partition, DescribeProducersResponse.ProducerState one) {

    table.add(
        partition.partition(),
        one.producerId(),
        one.producerEpoch(),
        one.lastSequence() < 0 ? null : one.lastSequence(),
        Table.time(one.lastTimestamp(), json),
        one.currentTxnStartOffset() < 0 ? null : one.currentTxnStartOffset());
  }
}
