package barnabas.broker.api.cluster;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.measure.Slices;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.DirectoryMoves;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.DescribeLogDirsRequest;
import barnabas.wire.DescribeLogDirsRequest.DescribableLogDirTopic;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsPartition;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsResult;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsTopic;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TailTag;
import barnabas.world.Disk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// DescribeLogDirs, key 35, versions 1 to 5: lists log directories and partition sizes (KIP-113).
///
/// - 2 is flexible.
/// - 3 has a top-level error.
/// - 4 returns the size of the volume and what is free of it (KIP-827).
/// - 5 returns whether a directory is cordoned (KIP-1066).
///
/// A replica that is moving is listed twice: in its current directory, and as a future replica in
/// the target directory.
record DescribeLogDirsHandler(ApiContext apis) implements Handler {

  @Override
  public void handle(RequestContext context) {
    DescribeLogDirsRequest request = DescribeLogDirsRequest.read(context.body(), context.version());
    if (context.refusedWithout(DESCRIBE, Resource.CLUSTER)) {
      return;
    }
    ClusterImage image = apis.shard().image();
    LargeRequests.inTurn(
        context,
        () ->
            LargeRequests.compute(
                context,
                LargeRequests.entriesOfBody(context),
                _ -> wanted(request, image),
                wanted -> measure(context, wanted, TailTag.asks(request))));
  }

  private void measure(RequestContext context, Predicate<LogId> wanted, boolean tails) {
    Shard asking = apis.shard();
    ResultCollector.<Shard, List<Measured>>all(
        asking.shards(),
        (shard, arrived) ->
            asking.send(
                shard,
                () ->
                    measure(
                        shard,
                        wanted,
                        tails,
                        here -> shard.send(asking, () -> arrived.accept(here)))),
        byLoop -> context.step(() -> answer(context, byLoop)));
  }

  private void answer(RequestContext context, List<List<Measured>> byLoop) {
    List<DescribeLogDirsResult> directories = apis.disks().stream().map(this::directory).toList();
    LargeRequests.answer(
        context,
        byLoop.stream().mapToLong(List::size).sum(),
        _ ->
            DescribeLogDirsResponse.DEFAULT.withResults(
                directories.stream().map(each -> withTopics(each, byLoop)).toList()));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeLogDirsResponse.DEFAULT.withErrorCode(error.code());
  }

  /// Selects the partitions that are asked for.
  private static Predicate<LogId> wanted(DescribeLogDirsRequest request, ClusterImage image) {
    List<DescribableLogDirTopic> topics = request.topics();
    if (topics == null) {
      return _ -> true;
    }
    Set<LogId> wanted = new HashSet<>();
    for (DescribableLogDirTopic topic : topics) {
      Topic known = image.topic(topic.topic());
      if (known != null) {
        topic.partitions().forEach(index -> wanted.add(new LogId(known.id(), index)));
      }
    }
    return wanted::contains;
  }

  /// A directory without its topics.
  private DescribeLogDirsResult directory(Disk disk) {
    DescribeLogDirsResult result = DescribeLogDirsResult.DEFAULT.withLogDir(disk.path());
    if (apis.shard().isOffline(disk.path())) {
      return result.withErrorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
    }
    Disk.Space space = apis.shard().space(disk);
    return result
        .withTotalBytes(space.totalBytes())
        .withUsableBytes(space.freeBytes())
        .withIsCordoned(apis.shard().isCordoned(disk.path()));
  }

  private static DescribeLogDirsResult withTopics(
      DescribeLogDirsResult directory, List<List<Measured>> byLoop) {
    if (directory.errorCode() != ErrorCode.NONE.code()) {
      return directory;
    }
    SortedMap<String, List<DescribeLogDirsPartition>> topics = new TreeMap<>();
    for (List<Measured> here : byLoop) {
      for (Measured measured : here) {
        if (measured.directory.equals(directory.logDir())) {
          topics.computeIfAbsent(measured.topic, _ -> new ArrayList<>()).add(measured.answer());
        }
      }
    }
    return directory.withTopics(
        topics.entrySet().stream().map(DescribeLogDirsHandler::topic).toList());
  }

  private static DescribeLogDirsTopic topic(
      Map.Entry<String, List<DescribeLogDirsPartition>> entry) {
    return new DescribeLogDirsTopic(entry.getKey(), entry.getValue());
  }

  private static void measure(
      Shard shard, Predicate<LogId> wanted, boolean tails, Consumer<List<Measured>> done) {
    List<Measured> here = new ArrayList<>();
    Slices.visitPartitions(
        shard,
        partition -> {
          if (!partition.isOffline() && wanted.test(partition.id())) {
            measure(shard, partition, tails, here);
          }
        },
        () -> done.accept(here));
  }

  /// Includes a log that is not open yet, so that its move does not appear finished after a
  /// restart.
  private static void measure(
      Shard shard, Partition partition, boolean tails, List<Measured> here) {
    LogId id = partition.id();
    PartitionLog log = partition.log();
    long bytes = log == null ? 0 : log.sizeBytes();
    here.add(
        new Measured(
            shard.directoryOf(id),
            partition.topic(),
            id.partition(),
            bytes,
            tails ? partition.tailBytes() : bytes,
            partition.replicaLag(),
            false));
    DirectoryMoves.Copy copy = shard.directoryMoves().copyOf(id, log);
    if (copy != null) {
      here.add(
          new Measured(
              copy.directory(),
              partition.topic(),
              id.partition(),
              copy.sizeBytes(),
              tails ? Math.min(copy.sizeBytes(), partition.tailBytes()) : copy.sizeBytes(),
              copy.offsetLag(),
              true));
    }
  }

  private record Measured(
      String directory,
      String topic,
      int partition,
      long sizeBytes,
      long tailBytes,
      long offsetLag,
      boolean future) {
    DescribeLogDirsPartition answer() {
      return new DescribeLogDirsPartition(
          partition,
          sizeBytes,
          offsetLag,
          future,
          tailBytes == sizeBytes ? List.of() : List.of(TailTag.telling(tailBytes)));
    }
  }
}
