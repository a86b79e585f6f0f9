package barnabas.admin.facts;

import barnabas.admin.facts.Activity.HeavyKey;
import barnabas.admin.facts.Activity.HeavyProducer;
import barnabas.admin.facts.Activity.Skew;
import barnabas.admin.text.Utf8;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.KeyShare;
import barnabas.wire.DescribeActivityResponse.ProduceSample;
import barnabas.wire.DescribeActivityResponse.ProducerShare;
import barnabas.wire.DescribeActivityResponse.TopicRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A topic's hot partition, with its cause and what would help.
///
/// @param topic the totals over the brokers
/// @param sample null unless the user may read the topic
record HotPartition(TopicRow topic, @Nullable ProduceSample sample) {
  private static final double DOMINANT_KEY_SHARE = 0.25;
  private static final double DOMINANT_PRODUCER_SHARE = 0.5;
  private static final int UTF8_BYTES_MAX = 4;

  /// Clients choose their names, so only these go into a command that a user may paste.
  private static final Pattern SHELL_WORD = Pattern.compile("\\w[\\w.@=,:/+-]*");

  /// @param pages the brokers' answers for one topic
  /// @return null unless the topic has a hot partition
  static @Nullable HotPartition find(String name, Collection<DescribeActivityResponse> pages) {
    TopicTotals totals = TopicTotals.byName(pages).get(name);
    if (totals == null || !totals.isSkewed()) {
      return null;
    }
    int hot = totals.row().busiestPartition();
    for (DescribeActivityResponse page : pages) {
      if (page.topics().stream().anyMatch(row -> row.busiestPartition() == hot)) {
        return new HotPartition(totals.row(), page.sample());
      }
    }
    return null;
  }

  Skew skew() {
    List<KeyShare> keys = sample == null ? List.of() : sample.keys();
    List<ProducerShare> producers = sample == null ? List.of() : sample.producers();
    List<String> advice = new ArrayList<>(List.of(finding(), remedy()));
    if (!producers.isEmpty() && producers.getFirst().share() >= DOMINANT_PRODUCER_SHARE) {
      advice.add(quota(producers.getFirst()));
    }
    return new Skew(
        topic.busiestPartition(),
        share(),
        keys.stream().map(key -> new HeavyKey(text(key), key.share())).toList(),
        producers.stream()
            .map(one -> new HeavyProducer(one.clientId(), one.principal(), one.host(), one.share()))
            .toList(),
        advice);
  }

  /// One line for the cluster's advice. It quotes no key.
  String summary() {
    return "%s './barnabas topics describe %s' says what would help."
        .formatted(finding(), topic.name());
  }

  private double share() {
    return Math.min(1, topic.busiestBytesIn() / topic.sustainedBytesIn());
  }

  private String finding() {
    return "Partition %d of %s is hot: it gets %s of the topic's bytes, where an even share is %s."
        .formatted(
            topic.busiestPartition(),
            topic.name(),
            percent(share()),
            percent(1.0 / topic.ledPartitions()));
  }

  private String remedy() {
    if (sample == null) {
      return "Its heaviest keys are shown to users with READ on the topic.";
    }
    if (!sample.conclusive()) {
      return "Too few of its records have been sampled to name keys. Look again in a minute.";
    }
    KeyShare first = sample.keys().isEmpty() ? null : sample.keys().getFirst();
    if (first == null || first.share() < DOMINANT_KEY_SHARE) {
      return "No single key dominates, so the partitioner is the likely cause. Check that the"
          + " producers name no fixed partition, and that a custom partitioner uses all partitions.";
    }
    String key = text(first);
    if (key == null) {
      return ("Records without a key make up %s of it, so their producer chooses this partition."
              + " Check that it names no fixed partition, and that its partitioner uses all of them.")
          .formatted(percent(first.share()));
    }
    return ("The key \"%s\" makes up %s of it. More partitions would not help, since a key stays in"
            + " one. Choose a key with more distinct values. Or, if this key's records need no order,"
            + " salt it: append a random number from 0 to %d.")
        .formatted(key, percent(first.share()), topic.partitions() * 4 - 1);
  }

  private String quota(ProducerShare producer) {
    String user = producer.principal().substring(producer.principal().indexOf(':') + 1);
    String entity = user.equals("ANONYMOUS") ? "" : " --user " + word(user, "USER");
    if (entity.isEmpty() || !producer.clientId().isEmpty()) {
      entity += " --client " + word(producer.clientId(), "CLIENT");
    }
    return ("The client \"%s\" at %s sends %s of it. If it harms others, a quota slows it down, in all"
            + " its topics on each broker: './barnabas quotas set%s producer_byte_rate=N'. Choose N above its usual total rate.")
        .formatted(producer.clientId(), producer.host(), percent(producer.share()), entity);
  }

  private static String word(String name, String placeholder) {
    return SHELL_WORD.matcher(name).matches() ? name : placeholder;
  }

  /// A key as text, or in hexadecimal if it is binary.
  private static @Nullable String text(KeyShare key) {
    ByteBuffer bytes = key.key();
    if (bytes == null) {
      return null;
    }
    String end = key.truncated() ? "…" : "";
    // The truncation may have split a character.
    int cutMax = Math.min(key.truncated() ? UTF8_BYTES_MAX - 1 : 0, bytes.remaining());
    for (int cut = 0; cut <= cutMax; cut++) {
      String text = Utf8.text(bytes.slice(bytes.position(), bytes.remaining() - cut));
      if (text != null && text.chars().noneMatch(Character::isISOControl)) {
        return text + end;
      }
    }
    byte[] binary = new byte[bytes.remaining()];
    bytes.get(bytes.position(), binary);
    return "0x" + HexFormat.of().formatHex(binary) + end;
  }

  private static String percent(double share) {
    return share < 0.005 ? "under 1%" : Math.round(share * 100) + "%";
  }
}
