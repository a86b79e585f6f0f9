package barnabas.compat.java;

import static barnabas.compat.harness.Scenarios.check;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Suite;
import barnabas.compat.harness.Suites;
import barnabas.compat.harness.ThreeNodes;
import barnabas.harness.JavaProcess;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Kills each of three nodes in turn, and thus every leader and coordinator, while a client in
/// another process produces and consumes. Arguments: as for `KafkaToolScenarios`; the address is
/// not used.
///
/// The client program gets the brokers and a topic. It prints `ROUND` each time it has written to
/// every partition, read the records in a group and committed. At the end of its input it verifies
/// what it has read, and exits with 0 if that is correct.
public final class FailOverScenarios {
  private static final int PARTITIONS = 6;
  private static final int ROUNDS = 3;
  private static final String PYTHON = "/usr/bin/python3";

  public static void main(String[] args) throws IOException {
    Suite kafkajs = Suites.kafkajs();
    kafkajs.preparation().ifPresent(Suite.Preparation::prepare);
    String version = "import confluent_kafka; print(confluent_kafka.libversion()[0])";
    System.out.printf(
        "VERSION %s and %s%n",
        Program.run(Path.of("."), "", List.of(PYTHON, "-c", version)).output().strip(),
        kafkajs.version());
    String python = Suites.CLIENTS.resolve("python/fail_over.py").toString();
    String node = kafkajs.folder().resolve("fail-over.mjs").toString();
    ThreeNodes nodes = ThreeNodes.start();
    var all = new Scenarios();
    all.add(
        "librdkafka writes each record once and in order while each node is killed",
        () -> play(nodes, args[1] + "-idempotent", PYTHON, python, "idempotent"));
    all.add(
        "librdkafka commits and aborts transactions while each node is killed",
        () -> play(nodes, args[1] + "-transactional", PYTHON, python, "transactional"));
    all.add(
        "kafkajs loses no record while each node is killed",
        () -> play(nodes, args[1] + "-kafkajs", "node", node));
    all.play(args.length > 2 ? args[2] : "");
  }

  private static void play(ThreeNodes nodes, String topic, String... program) throws Exception {
    nodes.makeWhole();
    nodes.create(topic, PARTITIONS);
    var command = new ArrayList<>(List.of(program));
    command.addAll(List.of(nodes.bootstrap(), topic, "" + PARTITIONS));
    Path errors = Checkout.TARGET.resolve(topic + ".log");
    Process client = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    JavaProcess.atTheEnd(client.toHandle()::destroyForcibly);
    var rounds = new AtomicInteger();
    Thread.ofPlatform()
        .daemon()
        .start(
            () ->
                client
                    .inputReader()
                    .lines()
                    .filter("ROUND"::equals)
                    .forEach(_ -> rounds.incrementAndGet()));
    try {
      for (int id : ThreeNodes.IDS) {
        awaitRounds(client, rounds);
        nodes.node(id).kill();
        awaitRounds(client, rounds);
        nodes.makeWhole();
      }
      check(client.isAlive(), "the client failed: " + Files.readString(errors));
      client.getOutputStream().close();
      check(client.waitFor(Scenarios.RECOVERY_S, TimeUnit.SECONDS), "the client does not exit");
      check(client.exitValue() == 0, Files.readString(errors));
    } finally {
      client.toHandle().destroyForcibly();
    }
  }

  private static void awaitRounds(Process client, AtomicInteger rounds) {
    int wanted = rounds.get() + ROUNDS;
    Scenarios.await(
        "the client to continue",
        Scenarios.RECOVERY_S,
        () -> rounds.get() >= wanted || !client.isAlive());
  }

  private FailOverScenarios() {}
}
