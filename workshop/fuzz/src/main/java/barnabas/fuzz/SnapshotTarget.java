package barnabas.fuzz;

import barnabas.metadata.image.StoredImage;
import barnabas.quorum.StoredEntries;
import barnabas.wire.ApiKey;
import barnabas.wire.MalformedMessageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Fuzzes the metadata snapshot and the log after it. They must yield an image or be rejected.
final class SnapshotTarget implements Target {
  private final StoredFolder stored;
  private final List<String> paths;

  SnapshotTarget() {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    Stream.of(
            ApiKey.INCREMENTAL_ALTER_CONFIGS,
            ApiKey.ALTER_CLIENT_QUOTAS,
            ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKey.FIND_COORDINATOR,
            ApiKey.CREATE_ACLS)
        .forEach(api -> broker.call(broker.specimens().of(api)));
    broker.stop();
    stored = new StoredFolder(broker.disk());
    paths = new ArrayList<>(stored.paths("metadata"));
    Invariants.require(paths.size() == 2, "a snapshot and a log exist");
    paths.add("metadata.end");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return stored.seeds(paths);
  }

  @Override
  public boolean run(byte[] input) {
    return stored.read(paths, input, folder -> givesImage(StoredEntries.read(folder)));
  }

  private static boolean givesImage(List<ByteBuffer> entries) {
    try {
      return !StoredImage.of(entries).clusterId().isEmpty();
    } catch (MalformedMessageException _) {
      return false;
    }
  }
}
