package barnabas.replica.remote;

import barnabas.metadata.config.ConfigResource;
import barnabas.replica.schema.RemoteRecord;
import barnabas.replica.schema.StatePart;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The stored copies of one kind of a cluster's state (docs/format/cluster-state.md). For use in a
/// store task.
///
/// @param origin tells apart clusters that were formed with the same id
public record StateFolder(String clusterId, String origin, String kind) {
  public static final String METADATA = "metadata";
  public static final String SCHEMAS = "schemas";

  /// Precedes the index of a partition of `__consumer_offsets`.
  public static final String GROUPS = "groups-";

  /// Whether the state has the hashes of passwords.
  public static final String PASSWORDS_KEY = "remote.log.state.passwords.enable";

  /// In the stored metadata, it has the writer's own defaults of topic configs.
  public static final ConfigResource DEFAULTS = ConfigResource.broker(0);

  private static final int PART_BYTES = 1 << 20;
  private static final HexFormat HEX = HexFormat.of();

  /// Also matches the file of an unfinished write.
  private static final Pattern FILE =
      Pattern.compile("[0-6][0-9a-f]{15}-[0-9a-f]{8}-000[0-9a-f]{5}\\..*");

  private static final int NUMBER_END = 16;
  private static final int COPY_END = 26;
  private static final int INDEX_END = 34;

  /// The origins that have stored their state under a cluster id.
  public static Set<String> origins(ObjectStore store, String clusterId) throws IOException {
    return store.list(clusterId + "/state/").keySet();
  }

  public static List<StateFolder> all(ObjectStore store, String clusterId, String origin)
      throws IOException {
    return store.list(clusterId + "/state/" + origin + "/").keySet().stream()
        .map(kind -> new StateFolder(clusterId, origin, kind))
        .toList();
  }

  /// Names a new copy, which follows all stored ones. Its state must be read after this call.
  ///
  /// @param failed this writer's previous attempt, unless that has succeeded
  public Draft begin(ObjectStore store, long nowMs, int nonce, @Nullable Draft failed)
      throws IOException {
    List<String> files = files(store);
    long number =
        files.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(files.getLast(), 0, NUMBER_END);
    String kept =
        copies(files).stream()
            .filter(files::containsAll)
            .findFirst()
            .map(List::getFirst)
            .orElse("");
    return new Draft(
        this,
        HEX.toHexDigits(Math.max(nowMs, number + 1)) + "-" + HEX.toHexDigits(nonce) + "-",
        files.stream()
            .filter(
                file -> file.compareTo(kept) < 0 || (failed != null && failed.hasAbandoned(file)))
            .map(this::path)
            .toList());
  }

  /// The newest readable copy, as one part; null if there is none.
  ///
  /// @param damaged gets the path of a missing or damaged part of each newer copy
  public @Nullable StatePart read(ObjectStore store, Consumer<String> damaged) throws IOException {
    for (List<String> copy : copies(files(store))) {
      List<StatePart.Piece> pieces = new ArrayList<>();
      for (String file : copy) {
        if (!(part(store, path(file)) instanceof StatePart part)) {
          damaged.accept(path(file));
          break;
        }
        pieces.addAll(part.pieces());
        if (file.equals(copy.getLast())) {
          return part.withPieces(pieces);
        }
      }
    }
    return null;
  }

  public void delete(ObjectStore store) throws IOException {
    store.delete(files(store).stream().map(this::path).toList());
  }

  private static @Nullable RemoteRecord part(ObjectStore store, String path) throws IOException {
    try {
      return RemoteCodec.decode(path, ByteBuffer.wrap(store.get(path)));
    } catch (MissingObject _) {
      return null;
    }
  }

  /// The files that each finished copy should have, newest copy first.
  private static List<List<String>> copies(List<String> files) {
    return files.reversed().stream()
        .filter(file -> file.endsWith(".last"))
        .map(
            file ->
                filesOf(
                    file.substring(0, COPY_END),
                    HexFormat.fromHexDigits(file, COPY_END, INDEX_END)))
        .toList();
  }

  private static List<String> filesOf(String copy, int lastIndex) {
    return IntStream.rangeClosed(0, lastIndex)
        .mapToObj(i -> file(copy, i, i == lastIndex))
        .toList();
  }

  private static String file(String copy, int index, boolean isLast) {
    return copy + HEX.toHexDigits(index) + (isLast ? ".last" : ".part");
  }

  private List<String> files(ObjectStore store) throws IOException {
    return store.list(path("")).keySet().stream().filter(FILE.asMatchPredicate()).toList();
  }

  private String path(String file) {
    return clusterId + "/state/" + origin + "/" + kind + "/" + file;
  }

  /// A copy that is being written. It first deletes those before the newest complete one, and its
  /// writer's failed attempts. Any other may be finished before a late deletion arrives. Owned by
  /// one store task at a time.
  public static final class Draft {
    private final StateFolder folder;
    private final String copy;
    private final List<String> obsolete;
    private final List<StatePart.Piece> pieces = new ArrayList<>();
    private long bytes;
    private int index;
    private boolean mayBeFinished;

    private Draft(StateFolder folder, String copy, List<String> obsolete) {
      this.folder = folder;
      this.copy = copy;
      this.obsolete = obsolete;
    }

    /// @param ends whether these pieces complete the copy
    public void write(ObjectStore store, StatePart header, Iterator<ByteBuffer> more, boolean ends)
        throws IOException {
      while (more.hasNext()) {
        pieces.add(new StatePart.Piece(more.next()));
        bytes += pieces.getLast().content().remaining();
        if (bytes >= PART_BYTES) {
          put(store, header, false);
        }
      }
      if (ends) {
        mayBeFinished = true;
        put(store, header, true);
        if (index > 1 && !folder.files(store).containsAll(filesOf(copy, index - 1))) {
          throw new IOException("another broker has deleted parts of " + folder.path(copy));
        }
      }
    }

    private boolean hasAbandoned(String file) {
      return (file.startsWith(copy) && !mayBeFinished) || obsolete.contains(folder.path(file));
    }

    private void put(ObjectStore store, StatePart header, boolean isLast) throws IOException {
      if (index == 0 && !obsolete.isEmpty()) {
        store.delete(obsolete);
      }
      store.put(
          folder.path(file(copy, index++, isLast)), RemoteCodec.encode(header.withPieces(pieces)));
      pieces.clear();
      bytes = 0;
    }
  }
}
