package barnabas.replica.repair;

import barnabas.link.Caller;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.log.repair.Donor;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.schema.CopyGiven;
import barnabas.replica.schema.CopyWanted;
import barnabas.replica.schema.RepairMessage;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.world.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A source of intact batches on another broker, for one repair attempt. Calls that broker's
/// [RepairService]. Owned by the partition's loop.
final class BrokerDonor implements Donor {
  private static final long TIMEOUT_MS = 15_000;

  private final LocalReplica replica;
  private final int brokerId;
  private final Loop loop;
  private final @Nullable Caller caller;
  private boolean unavailable;

  /// @param replica the damaged one
  /// @param peer null if the broker is down
  BrokerDonor(LocalReplica replica, int brokerId, @Nullable Peer peer, Links links) {
    this.replica = replica;
    this.brokerId = brokerId;
    this.loop = links.loop();
    this.caller = peer == null ? null : new Caller(links, peer, Service.REPAIR);
  }

  @Override
  public String name() {
    return "broker " + brokerId;
  }

  @Override
  public boolean isInSync() {
    return replica.leadership().isComplete(brokerId) || replica.match(brokerId).certain();
  }

  @Override
  public long matchedOffset() {
    return replica.match(brokerId).offset();
  }

  @Override
  public void fetch(long offset, int maxBytes, Consumer<Answer> answer) {
    call(
        wanted(offset, maxBytes, 0),
        given ->
            answer.accept(
                given.records() instanceof Payload.Memory records && records.size() > 0
                    ? new Copy(records.bytes(), given.purgedOffset())
                    : new Nothing(given.reason())));
  }

  /// Asks for the producers of an offset after `missedOffset`, and at most `committedOffset`.
  void fetchProducers(long missedOffset, long committedOffset, Consumer<CopyGiven> answer) {
    call(wanted(missedOffset, 1, committedOffset), answer);
  }

  private CopyWanted wanted(long offset, int maxBytes, long producersOffset) {
    return new CopyWanted(
        replica.id().topicId(),
        replica.id().index(),
        offset,
        maxBytes,
        matchedOffset(),
        producersOffset);
  }

  private void call(CopyWanted wanted, Consumer<CopyGiven> answer) {
    if (caller == null) {
      loop.post(() -> answer.accept(CopyGiven.DEFAULT.withReason("it is down")));
      return;
    }
    caller.call(
        wanted::write,
        BrokerDonor::decode,
        TIMEOUT_MS,
        new Caller.Reply<>() {
          @Override
          public void answered(CopyGiven given) {
            unavailable |= given.reason().startsWith(RepairService.NOT_READY);
            answer.accept(given);
          }

          @Override
          public void failed(String reason, boolean sent) {
            unavailable = true;
            answer.accept(CopyGiven.DEFAULT.withReason(reason));
          }
        });
  }

  /// Whether the broker was unreachable, or its log not open.
  boolean isUnavailable() {
    return caller == null || unavailable;
  }

  void hangUp() {
    if (caller != null) {
      caller.disconnect("the repair has already ended");
    }
  }

  private static CopyGiven decode(Reader in) {
    if (!(RepairMessage.read(in) instanceof CopyGiven given)) {
      throw new MalformedMessageException("not a repair response");
    }
    return given;
  }
}
