package barnabas.replica.repair;

import barnabas.link.Callee;
import barnabas.link.Link;
import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.readiness.Need;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LoopRef;
import barnabas.replica.schema.CopyGiven;
import barnabas.replica.schema.CopyWanted;
import barnabas.replica.schema.RepairMessage;
import barnabas.wire.ErrorCode;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves committed or matched batches, or their producers, from a leader or a follower, to a
/// replica that is repairing its log. One request runs at a time. Owned by the link's loop.
public final class RepairService implements Callee {
  /// Part of the protocol: the asking replica waits for a donor whose reason has this prefix.
  static final String NOT_READY = "its log is not ready";

  private static final int BYTES_MAX = 1 << 20;

  private final Loop loop;
  private final Function<PartitionId, LoopRef<Optional<LocalReplica>>> replicas;
  private boolean busy;

  public RepairService(Loop loop, Function<PartitionId, LoopRef<Optional<LocalReplica>>> replicas) {
    this.loop = loop;
    this.replicas = replicas;
  }

  @Override
  public void called(Link link, Reader request, Answer answer) {
    if (!(RepairMessage.read(request) instanceof CopyWanted wanted) || wanted.partition() < 0) {
      throw new MalformedMessageException("not a repair request");
    }
    if (busy) {
      answer.send(nothing("it is busy with an earlier request")::write);
      return;
    }
    busy = true;
    int asking = link.peerId();
    Consumer<CopyGiven> send =
        given -> {
          busy = false;
          answer.send(given::write);
        };
    replicas
        .apply(new PartitionId(wanted.topicId(), wanted.partition()))
        .post(
            replica ->
                read(
                    replica.orElse(null),
                    asking,
                    wanted,
                    given -> loop.post(() -> send.accept(given))));
  }

  /// Runs on the partition's loop.
  private static void read(
      @Nullable LocalReplica replica, int asking, CopyWanted wanted, Consumer<CopyGiven> answer) {
    PartitionLog log = replica == null ? null : replica.log();
    if (replica == null || log == null || !log.acceptsAppends()) {
      answer.accept(nothing(NOT_READY));
    } else if (!replica.leadership().replicas().contains(asking)) {
      answer.accept(nothing("broker " + asking + " has no replica"));
    } else if (wanted.producersOffset() > 0) {
      log.whenReady(
          Need.FILES,
          () -> answer.accept(producers(log, wanted)),
          _ -> answer.accept(nothing(NOT_READY)));
    } else {
      log.suspect(wanted.offset());
      log.read(
          wanted.offset(),
          Math.clamp(wanted.bytesMax(), 1, BYTES_MAX),
          Math.max(log.committedHint(), wanted.matchedOffset()),
          true,
          result -> answer.accept(given(log, result)));
    }
  }

  private static CopyGiven producers(PartitionLog log, CopyWanted wanted) {
    long offset = Math.min(wanted.producersOffset(), log.committedHint());
    if (offset <= wanted.offset()) {
      return nothing("its high watermark is " + log.committedHint());
    }
    if (log.producers().missed() != null) {
      return nothing("its producers are incomplete too");
    }
    return CopyGiven.DEFAULT
        .withProducers(
            ProducerSnapshot.encode(
                ChecksummedFile.VERSION, offset, log.producers().before(offset)))
        .withLastEpoch(log.epochs().latest());
  }

  private static CopyGiven given(PartitionLog log, ReadResult result) {
    return switch (result) {
      case ReadResult.Batches(Payload records, long _, _) ->
          CopyGiven.DEFAULT
              .withReason(records.size() > 0 ? "" : "its high watermark is " + log.committedHint())
              .withPurgedOffset(log.purgedOffset())
              .withRecords(records);
      case ReadResult.OutOfRange _ ->
          nothing("its log goes from " + log.startOffset() + " to " + log.endOffset());
      case ReadResult.Refused(Refusal refusal) ->
          nothing(
              refusal.code() == ErrorCode.CORRUPT_MESSAGE
                  ? refusal.reason()
                  : NOT_READY + ": " + refusal.reason());
    };
  }

  private static CopyGiven nothing(String reason) {
    return CopyGiven.DEFAULT.withReason(reason);
  }
}
