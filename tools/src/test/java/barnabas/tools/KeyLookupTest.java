package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.records.KeyLocations;
import barnabas.client.Murmur2;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `produce` sends a key of a compacted topic to the partitions that have its value.
@Tag("slow")
class KeyLookupTest extends OneBroker {

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anUpdateOrATombstoneReachesEveryPartitionThatHasItsKey(int seed) {
    var random = new Random(seed);
    String topic = "keys" + seed;
    run("topics create " + topic + " --partitions 3 --config cleanup.policy=compact").done();
    var scattered = new StringBuilder();
    var changes = new StringBuilder();
    var expected = new TreeMap<String, Set<String>>();
    for (int key = 0; key < 30; key++) {
      for (int i = random.nextInt(4); i > 0; i--) {
        String value = random.nextInt(4) == 0 ? "NULL" : "old";
        scattered.append("%d\tk%d\t%s\n".formatted(random.nextInt(3), key, value));
      }
      boolean stays = random.nextBoolean();
      changes.append("k%d:%s\n".formatted(key, stays ? "new" : "NULL"));
      if (stays) {
        expected.put("k" + key, Set.of("new"));
      }
    }
    input(scattered.toString(), "produce " + topic + " --fields partition,key,value --null NULL")
        .done();
    run("topics alter " + topic + " --force --partitions " + (4 + seed)).done();

    input(changes.toString(), "produce " + topic + " -K : --null NULL").done();

    var latest = new TreeMap<String, String[]>();
    for (String line : run("consume " + topic + " --format %p,%k,%s\\n").done()) {
      String[] parts = line.split(",", -1);
      latest.put(parts[0] + parts[1], parts);
    }
    var values = new TreeMap<String, Set<String>>();
    latest.values().stream()
        .filter(parts -> parts[2].matches("old|new"))
        .forEach(parts -> values.computeIfAbsent(parts[1], _ -> new TreeSet<>()).add(parts[2]));
    assertThat(values).isEqualTo(expected);
  }

  @Test
  void theCopiesOfAKeyNeverShareATimeAndItsHashsPartitionHasTheLatest() {
    run("topics create copies --partitions 3 --config cleanup.policy=compact").done();
    input("0\tk\told\n1\tk\told\n2\tk\told\n", "produce copies --fields partition,key,value")
        .done();
    int ofHash = Murmur2.partition(ByteBuffer.wrap(new byte[] {'k'}), 3);

    // The key comes after the first chunk of lines, so a second look-up finds it.
    input(
            "1\tother\tx\n".repeat(1_000) + "5000\tk\tnew\n5001\tk\tnew\n",
            "produce copies --fields timestamp,key,value")
        .done();

    var partitions = new TreeMap<Long, Set<Integer>>();
    for (String line : run("consume copies --format %s,%T,%p\\n").done()) {
      String[] parts = line.split(",", -1);
      if (parts[0].equals("new")) {
        partitions
            .computeIfAbsent(Long.valueOf(parts[1]), _ -> new TreeSet<>())
            .add(Integer.valueOf(parts[2]));
      }
    }
    assertThat(partitions)
        .containsOnlyKeys(4998L, 4999L, 5000L, 5001L)
        .containsEntry(5000L, Set.of(ofHash))
        .containsEntry(5001L, Set.of(ofHash));
    assertThat(partitions.values()).allMatch(each -> each.size() == 1);
  }

  @Test
  void theKeysOfAFileAreLookedUpUnlessTheTopicIsTooLarge() throws IOException {
    run("topics create bulky --partitions 2 --config cleanup.policy=compact").done();
    input("0\tk\told\n1\tk\told\n", "produce bulky --fields partition,key,value").done();
    Path file = Files.writeString(folder.resolve("keys.txt"), "a:x\n".repeat(1_500) + "k:new\n");

    run("produce bulky -K : --file " + file).done();

    assertThat(run("consume bulky").done()).filteredOn("new"::equals).hasSize(2);
    try (var admin = broker.admin()) {
      assertThatThrownBy(
              () -> KeyLocations.find(admin, "bulky", _ -> true, () -> true, "--by-hash", 100))
          .hasMessageContainingAll("the topic has more than", "--by-hash");
    }
  }
}
