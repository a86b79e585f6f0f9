package barnabas.tools.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The standby's last point, all of whose entries have been read. Every command finds it here, so
/// for all of them a damaged point is no point.
record LastPoint(Staging.Stored stored, PointReplay replay, PointReplay.Preview preview) {

  /// @param topics all of the standby
  /// @return null if there is none, or it is damaged
  static @Nullable LastPoint of(Site site, Staging staging, Collection<TopicDefinition> topics) {
    try {
      if (!(staging.lastPoint() instanceof Staging.Stored stored)) {
        return null;
      }
      var replay = new PointReplay(staging, stored, List.copyOf(topics));
      return new LastPoint(stored, replay, replay.preview(site.endpoint()));
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.CORRUPT_MESSAGE) {
        throw failure;
      }
      site.notes()
          .add(
              "the last point is damaged on the standby's disk, and does not count; a running copier stores a new one ("
                  + failure.getMessage()
                  + ")");
      return null;
    }
  }
}
