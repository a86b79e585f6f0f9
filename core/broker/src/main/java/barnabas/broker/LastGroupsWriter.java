package barnabas.broker;

import barnabas.auth.UserIdentity;
import barnabas.broker.shard.ControllerClient;
import barnabas.metadata.command.SetLastGroups;
import barnabas.metadata.image.ClusterImage;
import barnabas.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the groups of the logins on one loop, where they differ from the metadata. A login does
/// not wait for that. Owned by that loop.
final class LastGroupsWriter {
  private static final Logger LOG = LoggerFactory.getLogger(LastGroupsWriter.class);
  private static final int WAITING_MAX = 256;
  private static final int TIMEOUT_MS = 30_000;

  /// Limits the writes of a user who alternates between tokens with different groups.
  private static final long PAUSE_MS = 100;

  private final ControllerClient controller;
  private final Supplier<ClusterImage> image;
  private final SequencedMap<String, SetLastGroups> waiting = new LinkedHashMap<>();
  private boolean writing;

  LastGroupsWriter(ControllerClient controller, Supplier<ClusterImage> image) {
    this.controller = controller;
    this.image = image;
  }

  /// If too many wait, the user's next login stores the groups.
  void loggedIn(UserIdentity user) {
    var command = new SetLastGroups(user.principal().toString(), user.groups());
    // A write in flight may be about to change this user's groups.
    if ((writing || command.changes(image.get()))
        && (waiting.size() < WAITING_MAX || waiting.containsKey(command.principal()))) {
      waiting.put(command.principal(), command);
      if (!writing) {
        writeNext();
      }
    }
  }

  private void writeNext() {
    waiting.values().removeIf(each -> !each.changes(image.get()));
    writing = !waiting.isEmpty();
    if (!writing) {
      return;
    }
    SetLastGroups command = waiting.pollFirstEntry().getValue();
    controller.submit(
        command,
        TIMEOUT_MS,
        verdict -> {
          if (verdict.code() == ErrorCode.POLICY_VIOLATION) {
            LOG.warn(
                "denials of groups may not reach the persistent queries of {}: {}",
                command.principal(),
                verdict.message());
          } else if (verdict.refused()) {
            waiting.putIfAbsent(command.principal(), command);
          }
          controller.loop().after(PAUSE_MS, this::writeNext);
        });
  }
}
