package barnabas.broker.api.common;

import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.NodeProcess;
import barnabas.broker.shard.SecurityUpdates;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.wire.ErrorCode;
import barnabas.wire.ResponseMessage;
import barnabas.world.Disk;
import barnabas.world.LogLevels;
import barnabas.world.Work;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The dependencies of the admin request handlers that need only cluster metadata, and so run on
/// both brokers and controllers (KIP-919).
///
/// @param images supplies the metadata image of the handlers' loop
/// @param disks all log directories
/// @param worker only on a controller listener, whose handlers run on the quorum's loop
public record AdminContext(
    Configs configs,
    Supplier<ClusterImage> images,
    ControllerClient controller,
    List<Disk> disks,
    LogLevels logLevels,
    NodeProcess process,
    Supplier<SecurityUpdates> security,
    @Nullable Work worker) {

  /// The most entries in a list that a controller listener answers with. It is encoded on the
  /// quorum's loop, which must not delay heartbeats.
  private static final int CONTROLLER_ENTRIES_MAX = 5_000;

  public boolean onController() {
    return worker != null;
  }

  /// A copy whose image stays the present one, and can be read on any thread.
  public AdminContext frozen() {
    ClusterImage image = image();
    return new AdminContext(
        configs, () -> image, controller, disks, logLevels, process, security, worker);
  }

  /// Searches the metadata; on a controller listener, off the loop.
  ///
  /// @param search touches nothing that the loop owns, and throws nothing
  public <T> void search(
      RequestContext context, Function<ClusterImage, T> search, Consumer<T> found) {
    ClusterImage image = image();
    if (worker == null) {
      found.accept(search.apply(image));
    } else {
      worker.run(
          controller.loop(),
          () -> search.apply(image),
          value -> context.step(() -> found.accept(value)));
    }
  }

  /// Answers with a list that is found in the metadata, off the loop if the search is long.
  ///
  /// @param entries an estimate of the search, for [LargeRequests]
  /// @param count gives the entries of the result, for [#refusedAsTooLong]
  public <T> void list(
      RequestContext context,
      long entries,
      Function<ClusterImage, T> search,
      ToIntFunction<T> count,
      Function<T, ResponseMessage> response) {
    if (onController()) {
      search(
          context,
          search,
          found -> {
            if (!refusedAsTooLong(context, count.applyAsInt(found))) {
              context.answer(response.apply(found));
            }
          });
    } else {
      ClusterImage image = image();
      LargeRequests.answer(context, entries, _ -> response.apply(search.apply(image)));
    }
  }

  /// Refuses a request whose answer is too long for a controller listener.
  ///
  /// @return whether it is refused, and thereby answered
  public boolean refusedAsTooLong(RequestContext context, int entries) {
    if (!onController() || entries <= CONTROLLER_ENTRIES_MAX) {
      return false;
    }
    String reason =
        "A controller lists at most %d entries, not %d: use a filter, or ask a broker (--bootstrap-server)."
            .formatted(CONTROLLER_ENTRIES_MAX, entries);
    context.noteRefusal(reason);
    context.fail(ErrorCode.INVALID_REQUEST, reason);
    return true;
  }

  public int nodeId() {
    return configs.nodeId();
  }

  public ClusterImage image() {
    return images.get();
  }

  public BrokerLoggers loggers() {
    return new BrokerLoggers(logLevels, nodeId());
  }
}
