package barnabas.sim.check;

import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import java.util.Map;
import java.util.TreeMap;

/// Checks that a partition's log start offset, last stable offset and high watermark never
/// decrease: a fetch returns at least the values received before it was sent. With replication,
/// this holds within a leader epoch, for fetches that specify it. Fetches with a rack are exempt,
/// because any replica may answer them, and replicas learn these offsets at different times.
public final class WatermarksRise implements Checker {
  private static final String PROMISE = "watermarks rise";

  private final Topics topics;
  private final Map<String, TreeMap<Long, Long>> ends = new TreeMap<>();
  private final Map<String, TreeMap<Long, Long>> starts = new TreeMap<>();
  private final Map<String, TreeMap<Long, Long>> stables = new TreeMap<>();

  public WatermarksRise(Topics topics) {
    this.topics = topics;
  }

  @Override
  public void exchanged(Exchange exchange) {
    if (exchange.response() instanceof FetchResponse response
        && !(exchange.request() instanceof FetchRequest asked && !asked.rackId().isEmpty())) {
      for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
        if (topics.keeps(topic.topic())) {
          topic.partitions().forEach(answer -> heard(exchange, topic.topic(), answer));
        }
      }
    }
  }

  private void heard(Exchange exchange, String topic, FetchResponse.PartitionData answer) {
    int epoch = topics.replicated() ? leaderEpoch(exchange, topic, answer.partitionIndex()) : 0;
    if (answer.errorCode() == ErrorCode.NONE.code() && epoch >= 0) {
      String name =
          topic + "-" + answer.partitionIndex() + (topics.replicated() ? " in epoch " + epoch : "");
      check("the high watermark", ends, exchange, name, answer.highWatermark());
      check("the last stable offset", stables, exchange, name, answer.lastStableOffset());
      check("the log start offset", starts, exchange, name, answer.logStartOffset());
    }
  }

  private static int leaderEpoch(Exchange exchange, String topic, int partition) {
    for (FetchRequest.FetchTopic each : ((FetchRequest) exchange.request()).topics()) {
      for (FetchRequest.FetchPartition asked : each.partitions()) {
        if (asked.partition() == partition && each.topic().equals(topic)) {
          return asked.currentLeaderEpoch();
        }
      }
    }
    return -1;
  }

  private static void check(
      String what,
      Map<String, TreeMap<Long, Long>> heard,
      Exchange exchange,
      String name,
      long offset) {
    TreeMap<Long, Long> known = heard.computeIfAbsent(name, n -> new TreeMap<>());
    Map.Entry<Long, Long> before = known.lowerEntry(exchange.sentNanos());
    if (before != null && before.getValue() > offset) {
      throw new Violation(
          PROMISE,
          "%s of %s is %d for %s, but was %d before its request"
              .formatted(what, name, offset, exchange.client(), before.getValue()));
    }
    if (known.isEmpty() || known.lastEntry().getValue() < offset) {
      known.put(exchange.nowNanos(), offset);
    }
  }
}
