package barnabas.coordinator;

import barnabas.coordinator.engine.EventLog;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupMemory;
import barnabas.coordinator.state.StoredGroups;
import barnabas.log.AppendResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayList;
import java.util.List;

/// An in-memory log that commits on command and outlives the coordinators that use it. It stores
/// bytes, so that everything passes through the codec. Owned by its test.
final class MemoryLog implements EventLog<GroupEvent> {
  /// Who hears of what is committed at once.
  GroupCoordinator coordinator;

  private final List<List<RecordCodec.KeyValue>> batches = new ArrayList<>();
  private int committed;

  /// Whether what is appended is committed before the append returns.
  boolean commitsAtOnce;

  /// Why appends are refused; null while they are taken.
  Refusal refusal;

  @Override
  public AppendResult append(List<GroupEvent> events, ProducerIdentity producer) {
    if (refusal != null) {
      return new AppendResult.Refused(refusal);
    }
    batches.add(events.stream().map(new GroupRecordCodec()::encode).toList());
    if (commitsAtOnce) {
      committed = batches.size();
      coordinator.committed(committed);
    }
    return new AppendResult.Appended(batches.size() - 1, batches.size());
  }

  @Override
  public void replay(Replay<GroupEvent> replay) {
    replayTo(committed, replay);
  }

  private void replayTo(int end, Replay<GroupEvent> replay) {
    for (List<RecordCodec.KeyValue> batch : batches.subList(0, end)) {
      replay.events(
          batch.stream()
              .map(each -> new GroupRecordCodec().decode(each.key(), each.value()))
              .toList());
    }
    replay.done(end);
  }

  /// A machine that has replayed everything, committed or not.
  StoredGroups replayed() {
    StoredGroups machine = new StoredGroups(new GroupMemory(1 << 24, 1 << 24));
    replayTo(
        batches.size(),
        new Replay<>() {
          @Override
          public void events(List<GroupEvent> events) {
            events.forEach(machine::apply);
          }

          @Override
          public void pending(long producerId, List<GroupEvent> events) {
            throw new AssertionError("this log has no transactions");
          }

          @Override
          public void marked(long producerId, boolean commits) {
            throw new AssertionError("this log has no transactions");
          }

          @Override
          public void done(long nextOffset) {}

          @Override
          public void failed(Refusal failure) {
            throw new AssertionError(failure);
          }
        });
    return machine;
  }

  int end() {
    return batches.size();
  }

  int committed() {
    return committed;
  }

  /// Commits up to `offset`.
  void commit(int offset) {
    committed = offset;
  }

  /// Loses what is not committed, but for the first `keep` batches of it: those are committed now.
  void crash(int keep) {
    committed += keep;
    batches.subList(committed, batches.size()).clear();
  }

  void refuse() {
    refusal = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "no space");
  }

  void accept() {
    refusal = null;
  }
}
