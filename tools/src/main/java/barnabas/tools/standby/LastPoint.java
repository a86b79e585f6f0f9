package barnabas.tools.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.schema.StagedPoint;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The standby's last point. Every command finds it here, and so has read all its entries before it
/// changes anything.
sealed interface LastPoint {
  /// Without topics if even its own record is damaged.
  StagedPoint point();

  /// Why transactions would be torn; empty if none would be.
  String fault();

  record Readable(PointReplay replay, PointReplay.Preview preview) implements LastPoint {
    @Override
    public StagedPoint point() {
      return replay.stored().point();
    }

    @Override
    public String fault() {
      return preview.fault();
    }
  }

  /// The leader of the staging topic can't read the point or one of its entries.
  record Damaged(StagedPoint point) implements LastPoint {
    @Override
    public String fault() {
      return "the last point is damaged on the standby's disk";
    }
  }

  /// @param topics all of the standby. They are read after the point, which may cover new ones
  /// @return null if there is none
  static @Nullable LastPoint of(
      Endpoint standby, Staging staging, Supplier<Collection<TopicDefinition>> topics) {
    Staging.Stored stored = null;
    try {
      stored = staging.lastPoint();
      if (stored == null) {
        return null;
      }
      var replay = new PointReplay(staging, stored, List.copyOf(topics.get()));
      return new Readable(replay, replay.preview(standby));
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.CORRUPT_MESSAGE) {
        throw failure;
      }
      return new Damaged(stored == null ? StagedPoint.DEFAULT : stored.point());
    }
  }
}
