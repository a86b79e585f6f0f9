package barnabas.broker;

import static barnabas.broker.ShareCaller.REJECT;
import static barnabas.broker.ShareCaller.RELEASE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import barnabas.record.DueTime;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.FetchResponse;
import barnabas.wire.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The dead letters of a share group on one node.
class DeadLetterTest extends ShareFixture {
  @Test
  void deadLettersWaitForTheirTopicAndHaveTheirOrigin() {
    configure("share.delivery.count.limit", "2");
    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    produce("a", "b");
    ShareCaller worker = member();
    worker.fetch(2);
    worker.must(RELEASE, 0, 0);
    worker.must(REJECT, 1, 1);
    worker.fetch(2);
    worker.must(RELEASE, 0, 0);
    node.createTopic("dlq.jobs", 1);
    node.world.runFor(10_000);
    assertThat(read("dlq.jobs")).as("the topic has not allowed them").isEmpty();

    restart();
    node.configure("dlq.jobs", "errors.deadletterqueue.group.enable", "true");
    assertThat(member().fetch(9, 5_000)).isEmpty();

    assertThat(read("dlq.jobs"))
        .containsExactly(
            "a [jobs, 0, 0, g, 2, Offset delivery count exceeded the threshold., released]",
            "b [jobs, 0, 1, g, 1, Offset rejected by client., rejected]");
    assertThat(offsets().lag()).isZero();
  }

  @Test
  void aRecordWhoseScheduledTimeIsUnreadableIsNotDeliveredEarly() {
    node.createTopic("dlq.jobs", 1);
    node.configure("dlq.jobs", "errors.deadletterqueue.group.enable", "true");
    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    long nowMs = node.machine.wallMs();
    var nextWeek = List.of(new Header(DueTime.HEADER, bytes("next week")));
    produce(
        new BatchBuilder()
            .append(nowMs, bytes("a"), null, nextWeek)
            .append(nowMs, null, bytes("b")));

    assertThat(member().fetch(9, 1_000)).containsExactly("1x1");
    node.world.runFor(1_000);

    assertThat(read("dlq.jobs"))
        .singleElement()
        .asString()
        .startsWith("a [")
        .contains("jobs, 0, 0, g, 0,");
  }

  @Test
  void aDeadLetterWaitsWhileItsHeadersExceedTheTopicsLimit() {
    node.createTopic("dlq.jobs", 1);
    node.configure("dlq.jobs", "errors.deadletterqueue.group.enable", "true");
    node.configure("dlq.jobs", "max.message.bytes", "200");
    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    produce("a");
    ShareCaller worker = member();
    worker.fetch(1);
    worker.must(REJECT, 0, 0);
    node.world.runFor(10_000);
    assertThat(read("dlq.jobs")).isEmpty();

    node.configure("dlq.jobs", "max.message.bytes", "2000");
    node.world.runFor(10_000);

    assertThat(read("dlq.jobs")).singleElement().asString().startsWith("a [jobs, 0, 0,");
  }

  @Test
  void aBatchOfDeadLettersFitsIntoASegment() {
    node.createTopic("dlq.jobs", 1);
    node.configure("dlq.jobs", "errors.deadletterqueue.group.enable", "true");
    node.configure("dlq.jobs", "max.message.bytes", "4000000");
    node.configure("dlq.jobs", "segment.bytes", "1048576");
    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    for (String key : List.of("a", "b", "c")) {
      var batch = new BatchBuilder();
      batch.append(node.machine.wallMs(), bytes(key), ByteBuffer.allocate(400_000));
      produce(batch);
    }
    ShareCaller worker = member();
    assertThat(Stream.generate(() -> worker.fetch(1)).limit(3)).allMatch(got -> got.size() == 1);

    worker.must(REJECT, 0, 2);
    node.world.runFor(10_000);

    assertThat(offsets().startOffset()).isEqualTo(3);
  }

  @Test
  void lettersThatATopicRefusesGoToTheNextOneEvenWithoutAWorker() {
    for (String topic : List.of("dlq.compacted", "dlq.jobs")) {
      node.createTopic(topic, 1);
      node.configure(topic, "errors.deadletterqueue.group.enable", "true");
    }
    node.configure("dlq.compacted", "cleanup.policy", "compact");
    configure("errors.deadletterqueue.topic.name", "dlq.compacted");
    produce("a");
    ShareCaller worker = member();
    worker.fetch(1);
    worker.must(REJECT, 0, 0);
    node.world.runFor(5_000);
    assertThat(offsets().startOffset()).isZero();
    restart();

    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    node.world.runFor(35_000);

    assertThat(offsets().startOffset()).isEqualTo(1);
  }

  /// Each record's key, and the values of its headers.
  private List<String> read(String topic) {
    Payload records =
        OneNode.only(node.caller().call(OneNode.fetch(topic, 0, 0), 12, FetchResponse.class))
            .records();
    List<String> all = new ArrayList<>();
    for (RecordBatch batch : RecordBatches.in(((Payload.Memory) records).bytes())) {
      for (Record record : batch.records(1 << 20)) {
        all.add(
            UTF_8.decode(record.key())
                + " "
                + record.headers().stream().map(each -> UTF_8.decode(each.value())).toList());
      }
    }
    return all;
  }
}
