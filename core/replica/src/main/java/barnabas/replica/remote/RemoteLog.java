package barnabas.replica.remote;

import barnabas.log.file.EpochHistory;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.schema.Footer;
import barnabas.replica.schema.Manifest;
import barnabas.replica.schema.RemoteRecord;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and checks the metadata of one manifest.
public record RemoteLog(RemotePrefix prefix, ObjectName name, Manifest manifest) {
  /// A larger footer gets memory only if its object has that size.
  private static final int TRUSTED_FOOTER_BYTES = 1 << 20;

  /// Matches a folder that is not within the store.
  private static final String OUTSIDE = "(?s)/.*|(.*/)?\\.\\./.*|.*\0.*";

  /// The log that a pointer names; an empty one before the first manifest.
  public static RemoteLog read(ObjectStore store, RemotePrefix prefix, RemotePointer pointer)
      throws IOException {
    ObjectName name = ObjectName.of(pointer.manifest());
    return pointer.number() == 0
        ? empty(prefix, name)
        : read(store, prefix, name, pointer.startOffset(), pointer.endOffset());
  }

  /// The log of a committed manifest that may be older than the pointer's.
  public static RemoteLog read(ObjectStore store, RemotePrefix prefix, RemotePointer.Sweep sweep)
      throws IOException {
    var name =
        new ObjectName(
            sweep.number(), sweep.leaderEpoch(), sweep.nonce(), ObjectName.Kind.MANIFEST);
    return read(store, prefix, name, 0, Long.MAX_VALUE);
  }

  /// A log that names no object. Its successor's sweep deletes all earlier ones.
  public static RemoteLog empty(RemotePrefix prefix, ObjectName name) {
    return new RemoteLog(
        prefix,
        name,
        Manifest.DEFAULT.withUnswept(
            List.of(new Manifest.Unswept(RemoteSweep.ALL_FOLDERS, name.number() + 1))));
  }

  static RemoteLog read(
      ObjectStore store, RemotePrefix prefix, ObjectName name, long fromOffset, long endOffset)
      throws IOException {
    Manifest.Entry offsets =
        Manifest.Entry.DEFAULT.withBaseOffset(fromOffset).withEndOffset(endOffset);
    return new RemoteLog(prefix, name, read(store, prefix.path(name), offsets, Manifest.class));
  }

  /// The objects of a page, without those before the start offset.
  public List<Manifest.Entry> page(ObjectStore store, Manifest.Entry page) throws IOException {
    List<Manifest.Entry> objects = read(store, path(page), page, Manifest.class).objects();
    if (objects.isEmpty() || objects.getLast().endOffset() != page.endOffset()) {
      throw damaged(path(page), page);
    }
    return objects.stream().filter(each -> each.endOffset() > manifest.startOffset()).toList();
  }

  /// The next objects that end after an offset: the rest of one page, or of the manifest's own.
  List<Manifest.Entry> objectsFrom(ObjectStore store, long offset) throws IOException {
    List<Manifest.Entry> listed =
        holding(manifest.pages(), offset) instanceof Manifest.Entry page
            ? page(store, page)
            : manifest.objects();
    return listed.stream().filter(each -> each.endOffset() > offset).toList();
  }

  public RemoteObject object(ObjectStore store, Manifest.Entry entry) throws IOException {
    Footer footer = read(store, path(entry), entry, Footer.class);
    if (!covers(footer, entry)) {
      throw damaged(path(entry), entry);
    }
    if (footer.lost()) {
      throw new DamagedObject(
          path(entry),
          "a placeholder for records that were damaged on the broker's disk",
          entry.baseOffset(),
          entry.endOffset());
    }
    Stream<Footer.Aborted> late =
        manifest.lateAborts().stream()
            .filter(
                each ->
                    each.lastOffset() >= entry.baseOffset()
                        && each.firstOffset() < entry.endOffset())
            .map(
                each ->
                    new Footer.Aborted(each.producerId(), each.firstOffset(), each.lastOffset()));
    return new RemoteObject(
        path(entry),
        footer.withAborted(Stream.concat(footer.aborted().stream(), late).distinct().toList()));
  }

  /// The objects that the store does not list, and the pages that it lacks or that are damaged.
  public List<Manifest.Entry> missing(ObjectStore store) throws IOException {
    List<Manifest.Entry> missing = new ArrayList<>();
    List<Manifest.Entry> objects = new ArrayList<>();
    for (Manifest.Entry page : manifest.pages()) {
      try {
        objects.addAll(page(store, page));
      } catch (DamagedObject _) {
        missing.add(page);
      }
    }
    objects.addAll(manifest.objects());
    Map<String, List<Manifest.Entry>> byFolder = new TreeMap<>();
    objects.forEach(
        each ->
            byFolder
                .computeIfAbsent(path(each).replaceFirst("[^/]*$", ""), _ -> new ArrayList<>())
                .add(each));
    for (var folder : byFolder.entrySet()) {
      Set<String> files = store.list(folder.getKey()).keySet();
      for (Manifest.Entry each : folder.getValue()) {
        if (!files.contains(ObjectName.of(each).file()) && !exists(store, path(each))) {
          missing.add(each);
        }
      }
    }
    missing.sort(Comparator.comparingLong(Manifest.Entry::endOffset));
    return missing;
  }

  static boolean exists(ObjectStore store, String path) throws IOException {
    try {
      return store.get(path, 0, 1).length > 0;
    } catch (MissingObject _) {
      return false;
    }
  }

  /// Its pages, and then its own objects.
  List<Manifest.Entry> entries() {
    return Stream.concat(manifest.pages().stream(), manifest.objects().stream()).toList();
  }

  public String path(Manifest.Entry entry) {
    return prefix.path(manifest, entry);
  }

  /// The first of these pages or objects that ends after an offset; null if there is none.
  public static Manifest.@Nullable Entry holding(List<Manifest.Entry> entries, long offset) {
    return entries.stream().filter(each -> each.endOffset() > offset).findFirst().orElse(null);
  }

  /// The newest producers at the end offset.
  public ProducerStates producers() throws IOException {
    return Objects.requireNonNullElseGet(
        ProducerSnapshot.decode(name.file(), _ -> true, manifest.producers().slice()),
        ProducerStates::new);
  }

  /// Above the ids of those producers.
  public long nextProducerId() throws IOException {
    return producers().summaries().stream()
        .mapToLong(each -> each.producerId() + 1)
        .max()
        .orElse(0);
  }

  public EpochHistory epochs() {
    return new EpochHistory(
        manifest.epochs().stream()
            .map(each -> new EpochHistory.Entry(each.epoch(), each.startOffset()))
            .toList());
  }

  public RemotePointer.Summary summary() {
    List<Manifest.Entry> all = entries();
    EpochHistory epochs = epochs();
    Manifest.Compaction compaction = manifest.compaction();
    return new RemotePointer.Summary(
        name.number(),
        name.leaderEpoch(),
        name.nonce(),
        manifest.startOffset(),
        epochs.epochAt(manifest.startOffset()),
        manifest.endOffset(),
        epochs.latest(),
        bytes(all),
        manifest.oldest().retainedFromMs(),
        (int) manifest.oldest().bytes(),
        maxTimestamp(all),
        manifest.uploadedMs(),
        new RemotePointer.Compaction(
            compaction.number(),
            compaction.rewrittenOffset(),
            compaction.purgedOffset(),
            compaction.cleanOffset(),
            compaction.cleanMs(),
            compaction.dirtyBytes(),
            compaction.purgeDueMs()));
  }

  static long bytes(List<Manifest.Entry> entries) {
    return entries.stream().mapToLong(Manifest.Entry::bytes).sum();
  }

  static long maxTimestamp(List<Manifest.Entry> entries) {
    return entries.stream().mapToLong(Manifest.Entry::maxTimestamp).max().orElse(-1);
  }

  private static <T> T read(ObjectStore store, String path, Manifest.Entry entry, Class<T> type)
      throws IOException {
    try {
      if (entry.footerBytes() > TRUSTED_FOOTER_BYTES
          && store.get(path, entry.bytes() + entry.footerBytes() - 1, 1).length == 0) {
        throw damaged(path, entry);
      }
      byte[] bytes =
          entry.footerBytes() > 0
              ? store.get(path, entry.bytes(), entry.footerBytes())
              : store.get(path);
      RemoteRecord content = RemoteCodec.decode(path, ByteBuffer.wrap(bytes));
      if (!type.isInstance(content)
          || (content instanceof Manifest listing && !isPossible(listing))) {
        throw damaged(path, entry);
      }
      return type.cast(withoutName(content, path, entry));
    } catch (MissingObject _) {
      throw new DamagedObject(path, "missing", entry.baseOffset(), entry.endOffset());
    }
  }

  /// Detects an intact object that was put back under another's name. With such a manifest, a sweep
  /// would delete the partition's records.
  private static RemoteRecord withoutName(RemoteRecord content, String path, Manifest.Entry entry)
      throws DamagedObject {
    return switch (content) {
      case Manifest listing when path.endsWith(listing.storedName()) -> listing.withStoredName("");
      case Footer footer when path.endsWith(footer.storedName()) -> footer.withStoredName("");
      default ->
          throw new DamagedObject(
              path, "a copy of another object", entry.baseOffset(), entry.endOffset());
    };
  }

  /// A checksum does not stop crafted content, such as a page that lists itself as an object.
  private static boolean isPossible(Manifest listing) {
    for (Manifest.Entry each : listing.objects()) {
      if (each.footerBytes() <= 0 || each.bytes() < 0 || each.bytes() > Integer.MAX_VALUE) {
        return false;
      }
    }
    return listing.pages().stream().allMatch(each -> each.footerBytes() == 0)
        && listing.origins().stream().noneMatch(each -> (each.clusterId() + "/").matches(OUTSIDE));
  }

  /// Whether the blocks ascend through exactly the entry's offsets and bytes.
  private static boolean covers(Footer footer, Manifest.Entry entry) {
    long offset = entry.baseOffset();
    int position = 0;
    for (Footer.Block block : footer.blocks()) {
      if (block.endOffset() <= offset || block.endPosition() <= position) {
        return false;
      }
      offset = block.endOffset();
      position = block.endPosition();
    }
    return position > 0
        && position == entry.bytes()
        && offset == entry.endOffset()
        && footer.baseOffset() == entry.baseOffset();
  }

  private static DamagedObject damaged(String path, Manifest.Entry entry) {
    return new DamagedObject(path, "damaged", entry.baseOffset(), entry.endOffset());
  }
}
