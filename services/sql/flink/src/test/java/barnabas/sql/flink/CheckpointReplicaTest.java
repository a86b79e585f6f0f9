package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Job;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checkpoints on their way from one folder through a real broker to another folder.
@Timeout(60)
class CheckpointReplicaTest {
  private static final String ID = "Q_1";

  private final Barnabas broker = Barnabas.start();
  private final Map<String, String> client = Map.of("bootstrap.servers", broker.bootstrapServers());
  private final Random random = new Random(1);

  @TempDir Path directory;

  @AfterEach
  void close() {
    CheckpointReplica.release(ID);
    broker.close();
  }

  @Test
  void anotherServerRestoresTheNewestReplicatedCheckpoint() throws Exception {
    CheckpointFolder first = folder("first");
    String large = sharedFile(first, 1_200_000);
    String obsolete = sharedFile(first, 10);
    checkpoint(first, 1, large, obsolete);
    CheckpointReplica.takeOver(ID, first, client, 1);
    String empty = sharedFile(first, 0);
    checkpoint(first, 2, large, empty);
    CheckpointReplica.of(ID).replicate();
    CheckpointFolder second = folder("second");
    checkpoint(second, 2, "another checkpoint with that number");
    checkpoint(second, 3, "never replicated");

    CheckpointReplica.takeOver(ID, second, client, 1);

    assertThat(second.tidy()).hasFileName("chk-2");
    for (String name : new String[] {large, empty, "chk-2/_metadata"}) {
      assertThat(second.path().resolve(name)).hasSameBinaryContentAs(first.path().resolve(name));
    }
    assertThat(second.path().resolve(obsolete)).doesNotExist();
    assertThat(second.path().resolve(Job.REPLICATED_MARK)).exists();
  }

  @Test
  void aFormerLeaderCannotReplicateAfterATakeover() throws Exception {
    CheckpointFolder first = folder("first");
    checkpoint(first, 1, "one");
    CheckpointReplica.takeOver(ID, first, client, 1);
    try (var successor = new CheckpointTopic(Clients.open(client), ID)) {
      assertThat(successor.takeOver().checkpoint()).isEqualTo("chk-1");
    }
    checkpoint(first, 2, "two");

    assertThatThrownBy(CheckpointReplica.of(ID)::replicate).isInstanceOf(IOException.class);

    CheckpointReplica.takeOver(ID, first, client, 1);
    assertThat(first.tidy()).hasFileName("chk-1");
  }

  private CheckpointFolder folder(String server) {
    return new CheckpointFolder(directory.resolve(server).resolve(ID));
  }

  private String sharedFile(CheckpointFolder folder, int bytes) throws IOException {
    String name = "shared/" + new UUID(random.nextLong(), random.nextLong());
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    Files.createDirectories(folder.path().resolve("shared"));
    Files.write(folder.path().resolve(name), content);
    return name;
  }

  private static void checkpoint(CheckpointFolder folder, int number, String... metadata)
      throws IOException {
    Path path = Files.createDirectories(folder.path().resolve("chk-" + number));
    Files.writeString(path.resolve(CheckpointFolder.METADATA), String.join(" ", metadata));
  }
}
