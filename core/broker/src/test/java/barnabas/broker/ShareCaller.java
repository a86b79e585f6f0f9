package barnabas.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.Payload;
import barnabas.wire.ShareAcknowledgeRequest;
import barnabas.wire.ShareAcknowledgeResponse;
import barnabas.wire.ShareFetchRequest;
import barnabas.wire.ShareFetchResponse;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.ShareGroupHeartbeatResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// A member of the share group `g` that sends single requests, for one topic.
final class ShareCaller {
  static final int ACCEPT = 1;
  static final int RELEASE = 2;
  static final int REJECT = 3;
  static final int RENEW = 4;

  final Caller caller;
  private final String id;
  private final Uuid topicId;
  private final int partitions;
  private int epoch;

  /// The records of the last response that were acquired.
  final List<Record> records = new ArrayList<>();

  ShareCaller(Caller caller, String id, Uuid topicId, int partitions) {
    this.caller = caller;
    this.id = id;
    this.topicId = topicId;
    this.partitions = partitions;
  }

  ShareGroupHeartbeatResponse join(String topic) {
    caller.call(
        FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("g")),
        FindCoordinatorResponse.class);
    return caller.call(
        new ShareGroupHeartbeatRequest("g", id, 0, null, List.of(topic)),
        ShareGroupHeartbeatResponse.class);
  }

  void leave() {
    caller.call(
        new ShareAcknowledgeRequest("g", id, -1, false, List.of()), ShareAcknowledgeResponse.class);
    caller.call(
        new ShareGroupHeartbeatRequest("g", id, -1, null, null), ShareGroupHeartbeatResponse.class);
  }

  /// The acquired records as `OFFSETxDELIVERIES`.
  List<String> fetch(int recordsMax) {
    return fetch(recordsMax, 0);
  }

  List<String> fetch(int recordsMax, int waitMs) {
    return acquired(caller.call(request(recordsMax, waitMs), ShareFetchResponse.class));
  }

  ShareFetchRequest request(int recordsMax, int waitMs) {
    var wanted =
        IntStream.range(0, partitions)
            .mapToObj(index -> new ShareFetchRequest.FetchPartition(index, List.of()))
            .toList();
    return new ShareFetchRequest(
        "g",
        id,
        epoch++,
        waitMs,
        1,
        1 << 20,
        recordsMax,
        recordsMax,
        (byte) 1,
        false,
        List.of(new ShareFetchRequest.FetchTopic(topicId, wanted)),
        List.of());
  }

  /// Checks that every acquired offset has a record in a valid batch.
  List<String> acquired(ShareFetchResponse response) {
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
    records.clear();
    List<String> acquired = new ArrayList<>();
    for (var partition : response.responses().getFirst().partitions()) {
      Map<Long, Record> sent = new HashMap<>();
      for (RecordBatch batch : RecordBatches.in(((Payload.Memory) partition.records()).bytes())) {
        assertThat(batch.crcIsValid()).isTrue();
        batch.records(1 << 24).forEach(record -> sent.put(record.offset(), record));
      }
      for (var range : partition.acquiredRecords()) {
        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
          records.add(requireNonNull(sent.get(offset)));
          acquired.add(offset + "x" + range.deliveryCount());
        }
      }
    }
    return acquired;
  }

  /// Acknowledges offsets of partition 0.
  ErrorCode acknowledge(int type, long first, long last) {
    return ErrorCode.firstIn(
        caller.call(acknowledgement(type, first, last), ShareAcknowledgeResponse.class));
  }

  ShareAcknowledgeRequest acknowledgement(int type, long first, long last) {
    var range = new ShareAcknowledgeRequest.AcknowledgementBatch(first, last, List.of((byte) type));
    var topic =
        new ShareAcknowledgeRequest.AcknowledgeTopic(
            topicId, List.of(new ShareAcknowledgeRequest.AcknowledgePartition(0, List.of(range))));
    return new ShareAcknowledgeRequest("g", id, epoch++, type == RENEW, List.of(topic));
  }

  void must(int type, long first, long last) {
    assertThat(acknowledge(type, first, last)).isEqualTo(ErrorCode.NONE);
  }
}
