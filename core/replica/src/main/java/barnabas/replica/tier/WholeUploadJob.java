package barnabas.replica.tier;

import barnabas.replica.remote.ObjectContent;
import barnabas.replica.remote.RemoteLog;
import java.util.Objects;

/// Stores the next object of a [WholeUpload]. See that class for why a compacted log must be
/// committed as a whole. Only the job with the last object commits a manifest. Each earlier job
/// leaves its result in the [WholeUpload], and the next job continues from that result instead of
/// the pointer. Owned by the partition's loop.
final class WholeUploadJob extends UploadJob {
  private final WholeUpload whole;

  WholeUploadJob(Setup setup, WholeUpload whole) {
    super(setup);
    this.whole = whole;
  }

  @Override
  void run() {
    select(Objects.requireNonNullElseGet(whole.staged(), this::empty));
  }

  @Override
  long uploadedOffset(RemoteLog base) {
    return base.manifest().endOffset();
  }

  @Override
  boolean isPartial(ObjectContent content) {
    return !whole.isCompleteAt(content.endOffset())
        && (policy.tiers().hasRemoteRecords()
            || WholeUpload.isNeeded(context, replica, policy.tiers()));
  }

  @Override
  int nextNonce() {
    return whole.nextNonce();
  }

  @Override
  void deferred(RemoteLog next) {
    whole.stage(next);
  }

  @Override
  boolean isCurrent() {
    return super.isCurrent() && whole.isValid();
  }
}
