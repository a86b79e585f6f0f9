package barnabas.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands on records that are only in remote storage. Fetches hardly wait for downloads here.
@Tag("slow")
@Timeout(180)
class TieredTopicsTest {
  private static final List<String> VALUES = IntStream.range(0, 50).mapToObj(i -> "v" + i).toList();
  private static final String ONLY_REMOTE = "\"onlyRemote\": ?50";

  @TempDir static Path folder;
  @AutoClose private static Broker source;

  @BeforeAll
  static void start() throws Exception {
    source = tiered("source");
    List<String> topics = List.of("old", "damaged", "ended");
    for (String topic : topics) {
      run(
              source,
              "topics create "
                  + topic
                  + " --partitions 1 --config remote.storage.enable=true --config local.retention.ms=1")
          .done();
      source.input(String.join("\n", VALUES), "produce", topic).done();
    }
    topics.forEach(topic -> await(source, "topics describe --json " + topic, ONLY_REMOTE));
  }

  @Test
  void consumersAndQueuesGetAllRecords() {
    run(source, "queues reset workers --topic old --to-earliest --execute").done();

    assertThat(run(source, "consume old").done()).isEqualTo(VALUES);
    assertThat(run(source, "consume old --from 1h").done()).isEqualTo(VALUES);
    assertThat(run(source, "consume old --from -2").done()).containsExactly("v48", "v49");
    assertThat(run(source, "queues describe workers").out()).containsPattern("old +0 .* 50");
    assertThat(run(source, "consume old --queue workers -n 50").done()).isEqualTo(VALUES);
    assertThat(run(source, "topics trim old --to-latest").out())
        .containsPattern("old +0 +0 +50 +50");
  }

  @Test
  void aBackupIsRestoredWithAndWithoutAStore() throws Exception {
    Path backups = folder.resolve("backups");
    run(source, "backup --topics old " + backups).done();
    run(source, "backup --topics old " + backups).done();

    try (var plain = new Broker(folder.resolve("plain"))) {
      assertThat(run(plain, "restore " + backups).err()).contains("are not tiered here");
      assertThat(run(plain, "consume old").done()).isEqualTo(VALUES);
      assertThat(run(plain, "topics describe old").out()).doesNotContain("local.retention");
    }
    run(source, "restore --topics old --prefix new- " + backups).done();
    assertThat(run(source, "topics describe new-old").out())
        .containsPattern("remote.storage.enable +true");
    assertThat(run(source, "consume new-old").done()).isEqualTo(VALUES);
  }

  @Test
  void anImportUploadsAndDeletesLocalRecordsBeforeItIsFinished() throws Exception {
    run(source, "topics create __remote_log_metadata").done();
    String from = " --exclude damaged,ended,new-* --from " + source.address;
    try (Broker target = tiered("target")) {
      run(target, "import --once" + from).done();

      await(target, "topics describe old --json", ONLY_REMOTE);

      assertThat(run(target, "import --verify" + from).out())
          .contains("compared 50 records", " 0 differences");
      assertThat(run(target, "topics list --internal").out())
          .doesNotContain("__remote_log_metadata");
    }
  }

  @Test
  void aMissingObjectIsNamedAndAConsumerWaitsForIt() throws IOException {
    String id = run(source, "topics describe damaged").done().getFirst().split(" +", -1)[1];
    Path object;
    try (Stream<Path> files = Files.walk(folder.resolve("source-store"))) {
      object =
          files
              .filter(file -> file.toString().contains(id) && file.toString().endsWith(".data"))
              .findAny()
              .orElseThrow();
    }
    Path aside = Files.move(object, folder.resolve("aside"));

    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var terminal =
        new Terminal(InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8));
    String[] consume =
        CommandResult.withLongTimeouts(
            "consume", "damaged", "-X", "default.api.timeout.ms=3600000", "-b", source.address);
    var consuming = CompletableFuture.supplyAsync(() -> Main.run(terminal, consume));
    while (!consuming.isDone() && !err.toString(UTF_8).contains("still trying")) {
      run(source, "topics describe damaged").done();
    }
    await(source, "topics describe damaged", "is missing");
    String checks = run(source, "doctor").out();
    run(source, "queues reset waiting --topic damaged --to-earliest --execute").done();
    // On a busy machine, the timeout may come before the worker has joined.
    var queue =
        CommandResult.repeatedUntil(
            each -> each.err().contains("has records"),
            () -> run(source, "consume damaged --queue waiting -X default.api.timeout.ms=3000"));
    Files.move(aside, object);

    assertThat(queue.code()).isOne();
    assertThat(queue.err()).contains("waiting has records in damaged-0");
    assertThat(checks)
        .containsPattern(
            "warning +Critical: damaged-0 can't be read from remote storage: offsets \\d+ to \\d+ ")
        .contains(object.getFileName().toString(), "Put the object back");
    assertThat(consuming.join()).isZero();
    assertThat(out.toString(UTF_8).lines()).isEqualTo(VALUES);
    assertThat(err.toString(UTF_8)).containsOnlyOnce("still trying");
  }

  @Test
  void switchingOffSaysWhatItDeletes() {
    String off = "topics alter ended --config remote.storage.enable=false";

    assertThat(run(source, off).refused()).contains("deletes the topic's remote records");
    assertThat(run(source, off + " --config remote.log.delete.on.disable=true --force").err())
        .contains("up to 50 records that no broker has");
  }

  private static Broker tiered(String name) throws Exception {
    return new Broker(
        folder.resolve(name),
        Map.of(
            "remote.log.storage.url",
            Files.createDirectory(folder.resolve(name + "-store")).toString(),
            "remote.log.manager.task.interval.ms",
            "50",
            "remote.fetch.max.wait.ms",
            "1",
            "log.initial.task.delay.ms",
            "0",
            "log.retention.check.interval.ms",
            "50",
            "offsets.topic.num.partitions",
            "1"));
  }

  private static void await(Broker broker, String command, String pattern) {
    String said;
    do {
      said = String.join("", run(broker, command).done());
    } while (!Pattern.compile(pattern).matcher(said).find());
  }

  private static CommandResult run(Broker broker, String command) {
    return broker.run(command.split(" ", -1));
  }
}
