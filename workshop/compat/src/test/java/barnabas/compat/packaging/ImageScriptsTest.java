package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the broker-only image's stand-ins for Kafka's scripts as health checks and `docker exec`
/// call them.
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ImageScriptsTest {

  private static final String CALLS =
      """
      set -euo pipefail
      root=$1 server=$2 closed_port=$3
      printf '#!/bin/sh\\nexec "%s/barnabas" "$@"\\n' "$root" >barnabas
      chmod +x barnabas
      cp "$root"/packaging/image/{kafka,scripts,translate} .
      for name in topics console-producer console-consumer consumer-groups configs cluster transactions features; do
        ln -s kafka kafka-$name.sh
      done
      PATH=$PWD:$PATH

      kafka-topics.sh --bootstrap-server $server --create --if-not-exists --topic orders --partitions 1
      kafka-topics.sh --list --bootstrap-server=$server
      printf 'a:1\\nb:2\\n' | kafka-console-producer.sh --bootstrap-server $server --topic orders \\
        --property parse.key=True --property key.separator=: 2>&1
      kafka-console-consumer.sh --bootstrap-server $server --topic orders --from-beginning \\
        --max-messages 2 --property print.key=true --property key.separator=-
      kafka-console-consumer.sh --bootstrap-server $server --topic orders --from-beginning \\
        --timeout-ms 5000 --group readers
      kafka-consumer-groups.sh --bootstrap-server $server --list
      kafka-configs.sh --bootstrap-server $server --alter --entity-type topics --entity-name orders \\
        --add-config retention.ms=1000000,segment.ms=70000
      kafka-cluster.sh cluster-id --bootstrap-server $server

      timeout 50 kafka-topics.sh --bootstrap-server PLAINTEXT://$server --list --exclude-internal
      kafka-topics.sh --bootstrap-server $server --list --topic '__cons.*'
      kafka-console-consumer.sh --bootstrap-server $server --topic orders --from-beginning \\
        --max-messages 1 --property print.key=TRUE --property print.offset=true \\
        --property print.value=false --property 'key.separator=&%' \\
        --property key.deserializer=org.apache.kafka.common.serialization.StringDeserializer
      kafka-configs.sh --bootstrap-server $server --alter --topic orders \\
        --add-config 'cleanup.policy=[compact,delete], retention.ms=-1' --delete-config segment.ms
      kafka-configs.sh --bootstrap-server $server --alter --entity-type brokers --entity-default \\
        --add-config log.retention.ms=900000
      kafka-transactions.sh --bootstrap-server $server find-hanging --broker-id 1

      kafka-topics.sh --bootstrap-server $server --describe --at-min-isr-partitions --exclude-internal
      kafka-features.sh --bootstrap-server $server describe 2>/dev/null || echo "exit code $?"

      ln -s kafka-cluster.sh cub
      cub kafka-ready 1 30 -b $server
      cub kafka-ready -b $server 3 0 2>&1 || echo "exit code $?"
      kafka-cluster.sh unregister --bootstrap-server $server 2>&1 || echo "exit code $?"

      timeout 50 kafka-topics.sh --bootstrap-server 127.0.0.1:$closed_port,$server --list --topic orders
      kafka-cluster.sh misspelled --bootstrap-server $server 2>/dev/null || echo "exit code $?"
      kafka-console-consumer.sh --bootstrap-server $server --topic orders --timeout-ms 50 2>&1 | tail -n 1
      """;

  private static final String REFUSED =
      "Error: unsupported or invalid call; standard error has the reason.";

  @TempDir Path folder;

  @Test
  void theEntryPointKeepsDataOnVolumesAndTakesBitnamisVariables() {
    String script = Path.of("src/test/resources/image-run.sh").toAbsolutePath().toString();
    String root = Checkout.ROOT.toAbsolutePath().toString();

    Program.Ended ended = Program.run(folder, "", List.of("bash", script, root, "."));

    assertThat(ended.output()).isEmpty();
    assertThat(ended.code()).isZero();
  }

  @Test
  void scriptsOfKafkaDoWhatTheyDoThere() throws IOException, InterruptedException {
    Path script = Files.writeString(folder.resolve("script"), CALLS);
    Program.Ended ended;

    try (var broker = Broker.start("cluster.id=MkU3OEVBNTcwNTJENDM2Qk")) {
      ended =
          Program.run(
              folder,
              "",
              List.of(
                  "bash",
                  script.toString(),
                  Checkout.ROOT.toAbsolutePath().normalize().toString(),
                  broker.address(),
                  "" + Ports.free()));
    }

    assertThat(ended.output().lines())
        .containsExactly(
            "created orders with 1 partition",
            "orders",
            "2 records acknowledged",
            "a-1",
            "b-2",
            "1",
            "2",
            "readers",
            "retention.ms is 1000000",
            "segment.ms is 70000",
            "Cluster ID: MkU3OEVBNTcwNTJENDM2Qk",
            "orders",
            "__consumer_offsets",
            "Offset:0&%a",
            "cleanup.policy is compact,delete",
            "retention.ms is -1",
            "segment.ms is the default again",
            "log.retention.ms is 900000",
            "no transaction hangs",
            "\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1",
            REFUSED,
            "exit code 2",
            "only 1 of 3 brokers serve",
            "exit code 1",
            "unregister needs --id",
            REFUSED,
            "exit code 2",
            "orders",
            REFUSED,
            "exit code 2",
            "stopped after --timeout-ms 50");
    assertThat(ended.code()).isZero();
  }
}
