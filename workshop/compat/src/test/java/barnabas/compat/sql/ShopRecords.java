package barnabas.compat.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// Generates the seeded input of [ShopQueries]: out of order, with deletions, null keys and
/// headers. Values are DELIMITED, and each record has its own timestamp.
final class ShopRecords {
  /// The partition count of each topic.
  static final Map<String, Integer> TOPICS =
      Map.of("purchases", 4, "shipments", 3, "prices", 3, "stock", 2, "favourites", 2);

  /// The start of the keys that only advance the stream time.
  static final String END = "end";

  private static final int RECORDS_PER_ROUND = 600;
  private static final int ROUND_MS = 20_000;

  /// Well within [ShopQueries#GRACE].
  private static final int DISORDER_MS = 5_000;

  private final Random random;
  private final List<ProducerRecord<String, String>> all = new ArrayList<>();
  private final Set<Long> timestamps = new HashSet<>();
  private long clockMs = (System.currentTimeMillis() / 3_600_000 - 3) * 3_600_000;

  ShopRecords(Random random) {
    this.random = random;
  }

  /// All records so far, in the order in which they were given out.
  List<ProducerRecord<String, String>> all() {
    return all;
  }

  List<ProducerRecord<String, String>> nextRound() {
    int first = all.size();
    for (int i = 0; i < RECORDS_PER_ROUND; i++) {
      clockMs += ROUND_MS / RECORDS_PER_ROUND;
      String user = "user" + random.nextInt(60);
      String item = "item" + random.nextInt(25);
      int number = 1 + random.nextInt(100);
      switch (random.nextInt(10)) {
        case 0, 1 -> add("shipments", null, rarelyNull(user), "" + all.size());
        case 2 -> add("prices", null, item, rarelyNull(number + ",kind" + random.nextInt(4)));
        case 3 -> add("stock", null, item, rarelyNull("" + number));
        case 4 -> add("favourites", null, user, rarelyNull(item));
        default -> add("purchases", null, rarelyNull(user), all.size() + "," + item + "," + number);
      }
    }
    return List.copyOf(all.subList(first, all.size()));
  }

  /// Closes all windows and grace periods, in every partition of the streams.
  List<ProducerRecord<String, String>> end() {
    int first = all.size();
    for (int step = 0; step < 2; step++) {
      clockMs += 600_000;
      for (int i = 0; i < TOPICS.getOrDefault("purchases", 0); i++) {
        add("purchases", i, END + i, "0," + END + ",100");
      }
      for (int i = 0; i < TOPICS.getOrDefault("shipments", 0); i++) {
        add("shipments", i, END + i, "0");
      }
    }
    return List.copyOf(all.subList(first, all.size()));
  }

  private @Nullable String rarelyNull(String text) {
    return random.nextInt(12) == 0 ? null : text;
  }

  private void add(
      String topic, @Nullable Integer partition, @Nullable String key, @Nullable String value) {
    long timestampMs = clockMs - random.nextInt(DISORDER_MS);
    while (!timestamps.add(timestampMs)) {
      timestampMs++;
    }
    List<Header> headers =
        random.nextBoolean()
            ? List.of(new RecordHeader("shop", ("shop" + random.nextInt(3)).getBytes(UTF_8)))
            : List.of();
    all.add(new ProducerRecord<>(topic, partition, timestampMs, key, value, headers));
  }
}
