package barnabas.tools;

import barnabas.application.Cluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// A broker and a Java client that the tests of a class share.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OneBroker {
  Path folder;
  @AutoClose Broker broker;
  @AutoClose Cluster cluster;

  @BeforeAll
  void start(@TempDir Path own) throws Exception {
    folder = own;
    broker =
        new Broker(
            folder.resolve("data"),
            Map.of(
                "num.partitions", "1",
                "offsets.topic.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0"));
    cluster = Cluster.at(broker.address);
  }

  CommandResult run(String command, String... more) {
    return input("", command, more);
  }

  CommandResult input(String text, String command, String... more) {
    return broker.input(
        text, Stream.concat(Stream.of(command.split(" ")), Stream.of(more)).toArray(String[]::new));
  }
}
