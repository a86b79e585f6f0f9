package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.wire.DescribeShareGroupOffsetsRequest;
import barnabas.wire.DescribeShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/// One node with the topic `jobs`, and the share group `g`.
abstract class ShareFixture {
  final GuardedNode guarded = new GuardedNode();
  final OneNode node = guarded.node;
  final Uuid topicId = node.createTopic("jobs", 1);
  private int members;

  ShareFixture() {
    configure("share.auto.offset.reset", "earliest");
  }

  @AfterEach
  void noBugWasMet() {
    assertThat(node.bugs()).isZero();
  }

  ShareCaller member() {
    var member = new ShareCaller(node.caller(), "m" + members++, topicId, 1);
    assertThat(member.join("jobs").errorCode()).isZero();
    return member;
  }

  void restart() {
    node.machine.kill();
    node.start();
  }

  void configure(String key, String value) {
    node.submit(Requests.setConfig(ConfigResource.group("g"), key, value));
    node.world.runFor(20);
  }

  void produce(String... keys) {
    var batch = new BatchBuilder();
    Stream.of(keys).forEach(key -> batch.append(node.machine.wallMs(), bytes(key), bytes("value")));
    produce(batch);
  }

  void produce(BatchBuilder batch) {
    produce("jobs", batch);
  }

  void produce(String topic, BatchBuilder batch) {
    assertThat(
            ErrorCode.firstIn(
                node.caller()
                    .call(
                        OneNode.produce(topic, 0, batch.build().bytes()),
                        11,
                        ProduceResponse.class)))
        .isEqualTo(ErrorCode.NONE);
  }

  static ByteBuffer bytes(String text) {
    return UTF_8.encode(text);
  }

  DescribeShareGroupOffsetsResponse.PartitionOffset offsets() {
    var request =
        new DescribeShareGroupOffsetsRequest(
            List.of(new DescribeShareGroupOffsetsRequest.WantedGroup("g", null)));
    return node.caller()
        .call(request, DescribeShareGroupOffsetsResponse.class)
        .groups()
        .getFirst()
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }
}
