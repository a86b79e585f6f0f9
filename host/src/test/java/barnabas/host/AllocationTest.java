package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.StartRefused;
import barnabas.record.BatchBuilder;
import barnabas.wire.ApiKey;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsRequest.CreatableTopic;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchRequest.FetchPartition;
import barnabas.wire.FetchRequest.FetchTopic;
import barnabas.wire.FetchResponse;
import barnabas.wire.Payload;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceRequest.PartitionProduceData;
import barnabas.wire.ProduceRequest.TopicProduceData;
import barnabas.wire.ProduceResponse;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinWorkerThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The heap that all threads of a real broker allocate for one request, whatever the size of its
/// records. docs/reference/performance.md states the bounds. They hold without the optimizing
/// compiler.
class AllocationTest {
  private static final long PRODUCE_BYTES_MAX = 7 << 10;

  /// On a saturated disk, each large append also has a write and a sync of its segment, and a copy
  /// of its last partial sector (ADR 35).
  private static final long SATURATED_PRODUCE_BYTES_MAX = 16 << 10;

  private static final long FETCH_BYTES_MAX = 5 << 10;

  private static final short VERSION = 12;
  private static final int ROUNDS = 5;
  private static final int REQUESTS = 50;

  @TempDir Path folder;
  private Server server;
  private SocketCaller caller;

  /// The threads that earlier tests have left in this JVM, and the test's own.
  private final Set<Thread> foreign = new HashSet<>(Thread.getAllStackTraces().keySet());

  @BeforeEach
  void start() throws StartRefused, IOException {
    // Pools are shared with the broker, and carry its virtual threads.
    foreign.removeIf(
        thread -> thread instanceof ForkJoinWorkerThread && thread != Thread.currentThread());
    // A journal that grows would allocate beside the requests.
    server = SocketCaller.server(folder, Map.of("log.journal.bytes", "8388608"));
    caller = new SocketCaller(server, "test");
    var topic =
        CreatableTopic.DEFAULT.withName("t").withNumPartitions(1).withReplicationFactor((short) 1);
    caller.call(
        ApiKey.CREATE_TOPICS, (short) 7, CreateTopicsRequest.DEFAULT.withTopics(List.of(topic)));
  }

  @AfterEach
  void stop() throws IOException {
    caller.close();
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 150, 2_000})
  void aProduceRequestAllocatesLittleHoweverManyRecordsItHas(int records) throws Throwable {
    ByteBuffer batch = batch(records);
    long journalBefore = journalBytes();

    long allocated = bytesOf(() -> produce(batch));

    // Only a saturated disk makes the journal take less than the records' bytes.
    boolean wasSaturated =
        journalBytes() - journalBefore < (long) ROUNDS * REQUESTS * batch.remaining();
    assertThat(allocated)
        .isBetween(1L, wasSaturated ? SATURATED_PRODUCE_BYTES_MAX : PRODUCE_BYTES_MAX);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 150, 2_000})
  void aFetchAllocatesLittleHoweverManyRecordsItBrings(int records) throws Throwable {
    ByteBuffer batch = batch(records);
    produce(batch);

    assertThat(bytesOf(() -> fetch(batch.remaining()))).isBetween(1L, FETCH_BYTES_MAX);
  }

  /// The least of some rounds: others also pay for loading classes and for checkpoints.
  private long bytesOf(Executable request) throws Throwable {
    long least = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long before = allocatedByBroker();
      for (int i = 0; i < REQUESTS; i++) {
        request.execute();
      }
      least = Math.min(least, (allocatedByBroker() - before) / REQUESTS);
    }
    return least;
  }

  private long allocatedByBroker() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] ids = foreign.stream().mapToLong(Thread::threadId).toArray();
    return threads.getTotalThreadAllocatedBytes()
        - Arrays.stream(threads.getThreadAllocatedBytes(ids)).filter(bytes -> bytes > 0).sum();
  }

  private long journalBytes() {
    return server.meter().counters().stream()
        .filter(counter -> counter.name().equals("journal_bytes"))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private static ByteBuffer batch(int records) {
    var builder = new BatchBuilder();
    for (int i = 0; i < records; i++) {
      builder.append(0, null, ByteBuffer.allocate(100));
    }
    return builder.build().bytes();
  }

  private void produce(ByteBuffer batch) throws IOException {
    var partition = PartitionProduceData.DEFAULT.withRecords(Payload.of(batch.duplicate()));
    var topic = TopicProduceData.DEFAULT.withName("t").withPartitionData(List.of(partition));
    var request =
        ProduceRequest.DEFAULT
            .withAcks((short) -1)
            .withTimeoutMs(30_000)
            .withTopicData(List.of(topic));
    var response = (ProduceResponse) caller.call(ApiKey.PRODUCE, VERSION, request);
    assertThat(response.responses().getFirst().partitionResponses().getFirst().errorCode())
        .isZero();
  }

  private void fetch(int bytes) throws IOException {
    var partition = FetchPartition.DEFAULT.withPartitionMaxBytes(bytes);
    var topic = FetchTopic.DEFAULT.withTopic("t").withPartitions(List.of(partition));
    var response =
        (FetchResponse)
            caller.call(ApiKey.FETCH, VERSION, FetchRequest.DEFAULT.withTopics(List.of(topic)));
    assertThat(response.responses().getFirst().partitions().getFirst().records().size())
        .isEqualTo(bytes);
  }
}
