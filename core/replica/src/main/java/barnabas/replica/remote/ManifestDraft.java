package barnabas.replica.remote;

import barnabas.log.file.EpochHistory;
import barnabas.log.producer.DeletedProducers;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.replica.schema.Manifest;
import barnabas.world.Invariant;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Builds and stores the successor of a manifest. All that it stores has the successor's number,
/// and it deletes nothing. Owned by its store task.
public final class ManifestDraft {
  /// Once a manifest lists this many objects, they move to a page.
  private static final int PAGE_OBJECTS = 512;

  private static final Comparator<Manifest.Entry> BY_OFFSET =
      Comparator.comparingLong(Manifest.Entry::endOffset);

  final ObjectStore store;
  final RemoteLog base;
  private final ObjectName name;
  private final List<Manifest.Entry> pages;
  private final List<Manifest.Entry> objects;
  private final SortedMap<Long, Long> unswept = new TreeMap<>();
  private final EpochHistory epochs;

  /// The other fields of the successor.
  private Manifest next;

  private int names;
  private boolean deferred;

  /// @param name the successor's
  /// @param sweptNumber see [RemotePointer]
  public ManifestDraft(ObjectStore store, RemoteLog base, ObjectName name, long sweptNumber) {
    Invariant.ordered(base.name().number() + 1, name.number(), "manifest numbers must rise", name);
    this.store = store;
    this.base = base;
    this.name = name;
    this.next = base.manifest();
    this.pages = new ArrayList<>(next.pages());
    this.objects = new ArrayList<>(next.objects());
    this.epochs = base.epochs();
    next.unswept().stream()
        .filter(each -> each.number() > sweptNumber)
        .forEach(each -> unswept.put(each.folder(), each.number()));
    sweepLater(
        name.number() == base.name().number() + 1 ? base.name().folder() : RemoteSweep.ALL_FOLDERS);
    // Failed attempts may have left objects with this number.
    sweepLater(name.folder());
  }

  /// Stores an object at the end.
  ///
  /// @param producers their state after the object
  public void append(ObjectContent content, ByteBuffer producers, long nowMs) throws IOException {
    Manifest.Entry entry = put(content, nowMs);
    Invariant.equal(entry.baseOffset(), next.endOffset(), "objects must be contiguous", name);
    content.epochs().entries().forEach(each -> epochs.wrote(each.epoch(), each.startOffset()));
    next =
        next.withOldest(isEmpty() ? entry : next.oldest())
            .withEndOffset(entry.endOffset())
            .withUnmarked(content.unmarked(next.unmarked()))
            .withProducers(producers)
            .withUploadedMs(nowMs);
    objects.add(entry);
    if (next.compaction().cleanOffset() > 0) {
      dirtyBytes(next.compaction().dirtyBytes() + entry.bytes());
    }
  }

  /// Stores an object without naming it yet.
  ///
  /// @param timeMs its retention counts from then if it has no timestamps
  Manifest.Entry put(ObjectContent content, long timeMs) throws IOException {
    ObjectName object = newName(ObjectName.Kind.DATA);
    content.put(store, base.prefix(), object);
    return content.entry(object, timeMs);
  }

  /// Names adjacent objects instead of those with the same offsets. The pages that list those are
  /// merged.
  void replace(List<Manifest.Entry> replacements) throws IOException {
    long from = replacements.getFirst().baseOffset();
    long to = replacements.getLast().endOffset();
    Predicate<Manifest.Entry> overlaps = each -> each.endOffset() > from && each.baseOffset() < to;
    List<Manifest.Entry> listed = new ArrayList<>();
    for (Manifest.Entry page : pages.stream().filter(overlaps).toList()) {
      listed.addAll(base.page(store, page));
      pages.remove(page);
      sweepLater(ObjectName.of(page).folder());
    }
    boolean newest = objects.stream().anyMatch(overlaps);
    if (newest) {
      listed.addAll(objects);
      objects.clear();
    }
    List<Manifest.Entry> old = listed.stream().filter(overlaps).toList();
    Invariant.check(
        old.getFirst().baseOffset() <= from
            && from <= Math.max(old.getFirst().baseOffset(), next.startOffset())
            && to == old.getLast().endOffset(),
        "replacements must have the offsets of whole objects",
        name);
    old.forEach(each -> sweepLater(ObjectName.of(each).folder()));
    listed.removeIf(overlaps);
    listed.addAll(replacements);
    listed.sort(BY_OFFSET);
    while (listed.size() > (newest ? PAGE_OBJECTS : 0)) {
      List<Manifest.Entry> page = listed.subList(0, Math.min(PAGE_OBJECTS, listed.size()));
      pages.add(storePage(page));
      page.clear();
    }
    pages.sort(BY_OFFSET);
    objects.addAll(listed);
    next = next.withOldest(from <= next.startOffset() ? replacements.getFirst() : next.oldest());
    long rewrittenOffset = Math.max(to, compaction().rewrittenOffset());
    compaction(compaction().withNumber(name.number()).withRewrittenOffset(rewrittenOffset));
  }

  Manifest.Compaction compaction() {
    return next.compaction();
  }

  void compaction(Manifest.Compaction progress) {
    next = next.withCompaction(progress);
  }

  /// Lets [#store] write no manifest, and return the content under the predecessor's name.
  public void defer() {
    deferred = true;
  }

  /// Appends the markers that the stored transactions lack, since the log that had them is lost.
  public void appendMarkers(long nowMs) throws IOException {
    List<ObjectContent.Block> blocks = new ArrayList<>();
    long offset = next.endOffset();
    for (Manifest.Transaction each : next.unmarked()) {
      RecordBatch marker =
          new ControlMarker(each.committed(), 0)
              .batch(each.producerId(), each.producerEpoch(), nowMs);
      marker.assign(offset++, name.leaderEpoch());
      blocks.add(ObjectContent.Block.of(marker.bytes(), offset));
    }
    if (!blocks.isEmpty()) {
      epochs.wrote(name.leaderEpoch(), next.endOffset());
      append(
          new ObjectContent(next.endOffset(), blocks, List.of(), epochs),
          ProducerSnapshot.of(offset, base.producers()),
          nowMs);
    }
  }

  /// Raises the start offset, even beyond the end. It reads no page that ends before the offset, so
  /// that DeleteRecords gets past a damaged one.
  public void deleteBefore(long offset) throws IOException {
    if (offset <= next.startOffset()) {
      return;
    }
    if (pages.removeIf(page -> page.endOffset() <= offset)) {
      sweepLater(RemoteSweep.ALL_FOLDERS);
    }
    deleteWhile((object, _) -> object.endOffset() <= offset);
    next = next.withStartOffset(Math.max(offset, next.startOffset()));
    if (offset > next.endOffset()) {
      next =
          next.withEndOffset(offset).withUnmarked(List.of()).withProducers(DeletedProducers.NONE);
      epochs.cutFrom(0);
    }
  }

  /// Drops the oldest objects, as far as they are beyond the retention.
  public void expire(RemoteRetention retention) throws IOException {
    Deletion expired =
        (object, laterBytes) -> retention.deletes(object.retainedFromMs(), laterBytes);
    if (expired.includes(next.oldest(), bytes() - next.oldest().bytes())) {
      deleteWhile(expired);
    }
  }

  /// Stores the manifest, after all that it names.
  public RemoteLog store(String topic, int partitionCount, Map<String, String> configs)
      throws IOException {
    if (objects.size() >= PAGE_OBJECTS) {
      pages.add(storePage(objects));
      objects.clear();
    }
    epochs.cutBefore(next.startOffset());
    dirtyBytes(Math.min(compaction().dirtyBytes(), bytes()));
    Manifest manifest =
        next.withTopic(topic)
            .withPartitionCount(partitionCount)
            .withConfigs(
                configs.entrySet().stream()
                    .map(each -> new Manifest.Config(each.getKey(), each.getValue()))
                    .toList())
            .withEpochs(
                epochs.entries().stream()
                    .map(each -> new Manifest.Epoch(each.epoch(), each.startOffset()))
                    .toList())
            .withPages(List.copyOf(pages))
            .withObjects(List.copyOf(objects))
            .withUnswept(
                unswept.entrySet().stream()
                    .map(each -> new Manifest.Unswept(each.getKey(), each.getValue()))
                    .toList());
    if (deferred) {
      return new RemoteLog(base.prefix(), base.name(), manifest);
    }
    putListing(name, manifest);
    return new RemoteLog(base.prefix(), name, manifest);
  }

  private void putListing(ObjectName object, Manifest listing) throws IOException {
    Manifest named = listing.withStoredName(base.prefix().storedName(object));
    store.put(base.prefix().path(object), RemoteCodec.encode(named));
  }

  private Manifest.Entry storePage(List<Manifest.Entry> listed) throws IOException {
    ObjectName page = newName(ObjectName.Kind.PAGE);
    putListing(page, Manifest.DEFAULT.withObjects(listed));
    return new Manifest.Entry(
        page.number(),
        page.leaderEpoch(),
        page.nonce(),
        listed.getFirst().baseOffset(),
        listed.getLast().endOffset(),
        RemoteLog.bytes(listed),
        RemoteLog.maxTimestamp(listed),
        0,
        0,
        listed.stream().mapToLong(Manifest.Entry::number).min().orElseThrow());
  }

  private void deleteWhile(Deletion deletion) throws IOException {
    while (!pages.isEmpty()) {
      Manifest.Entry page = pages.getFirst();
      List<Manifest.Entry> listed =
          new ArrayList<>(new RemoteLog(base.prefix(), name, next).page(store, page));
      deleteFrom(listed, deletion);
      if (!listed.isEmpty()) {
        pages.set(
            0,
            page.withBytes(RemoteLog.bytes(listed))
                .withMaxTimestamp(RemoteLog.maxTimestamp(listed)));
        return;
      }
      sweepLater(ObjectName.of(pages.removeFirst()).folder());
    }
    deleteFrom(objects, deletion);
  }

  private void deleteFrom(List<Manifest.Entry> oldest, Deletion deletion) {
    for (long bytes = bytes(); !oldest.isEmpty(); oldest.removeFirst()) {
      Manifest.Entry object = oldest.getFirst();
      next = next.withOldest(object);
      bytes -= object.bytes();
      if (!deletion.includes(object, bytes)) {
        return;
      }
      next = next.withStartOffset(object.endOffset());
      sweepLater(ObjectName.of(object).folder());
    }
  }

  private void dirtyBytes(long bytes) {
    compaction(compaction().withDirtyBytes(bytes));
  }

  private boolean isEmpty() {
    return pages.isEmpty() && objects.isEmpty();
  }

  private long bytes() {
    return RemoteLog.bytes(pages) + RemoteLog.bytes(objects);
  }

  private void sweepLater(long folder) {
    unswept.put(folder, name.number());
  }

  private ObjectName newName(ObjectName.Kind kind) {
    return new ObjectName(name.number(), name.leaderEpoch(), name.nonce() + names++, kind);
  }

  private interface Deletion {
    boolean includes(Manifest.Entry object, long laterBytes);
  }
}
