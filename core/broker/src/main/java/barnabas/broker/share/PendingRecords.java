package barnabas.broker.share;

import static java.util.Objects.requireNonNull;

import barnabas.wire.Reader;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The unfinished records of a share partition, as [Entry]s by offset. Owned by that partition.
///
/// The records of a key form a chain, in which all but the first are blocked. A record leaves the
/// chain when it is finished or archiving, which unblocks the next.
final class PendingRecords {
  private static final int PAGE_BYTES = 250;
  private static final int ENTRY_BYTES = 16;
  private static final int KEY_BYTES = 20;
  private static final int STATES = RecordState.values().length;

  private final NavigableMap<Long, Page> pages = new TreeMap<>();
  private final NavigableSet<Page> withReady =
      new TreeSet<>((a, b) -> Long.compare(a.base, b.base));
  private final NavigableSet<Page> byDue =
      new TreeSet<>(
          (a, b) ->
              a.dueMs != b.dueMs ? Long.compare(a.dueMs, b.dueMs) : Long.compare(a.base, b.base));
  private final List<@Nullable Page> bySlot = new ArrayList<>();
  private final BitSet usedSlots = new BitSet();
  private final BitSet changedSlots = new BitSet();
  private final LastKeyOffsets lastOffsets = new LastKeyOffsets();
  private final int[] counts = new int[STATES];
  private int size;
  private int keyed;

  /// The page of the last lookup, since most lookups follow the offsets.
  private @Nullable Page recent;

  private @Nullable Page last;

  /// Visits records in the order of their offsets.
  interface Visitor {
    /// @return whether to continue
    boolean visit(long offset, long entry);
  }

  int size() {
    return size;
  }

  int count(RecordState state) {
    return counts[state.ordinal()];
  }

  long heapBytes() {
    return (long) PAGE_BYTES * pages.size()
        + (long) ENTRY_BYTES * size
        + (long) KEY_BYTES * keyed
        + lastOffsets.heapBytes();
  }

  /// Adds a record after all others. It is blocked instead if its key has an unfinished record.
  ///
  /// @param key 0 if it is not ordered
  void add(long offset, long entry, long key) {
    Page page = last;
    add(
        page != null && page.hasSpaceFor(offset)
            ? page
            : newPage(usedSlots.nextClearBit(0), offset),
        offset,
        entry,
        key);
  }

  /// Adds a stored page after all others.
  ///
  /// @param endOffset records from here on are left out
  /// @param restored turns a stored entry into a present one
  void load(int slot, ByteBuffer bytes, long endOffset, LongUnaryOperator restored) {
    long firstOffset = PageCodec.firstOffset(bytes);
    if (firstOffset >= endOffset) {
      changedSlots.set(slot);
      return;
    }
    Page page = newPage(slot, firstOffset);
    boolean[] cut = {false};
    PageCodec.decode(
        bytes,
        (offset, entry, key) -> {
          cut[0] = offset >= endOffset;
          if (!cut[0]) {
            add(page, offset, restored.applyAsLong(entry), key);
          }
        });
    changedSlots.set(slot, cut[0]);
  }

  /// [Entry#NONE] if the record is finished or unknown.
  long entry(long offset) {
    int index = locate(offset);
    return index < 0 ? Entry.NONE : requireNonNull(recent).entries[index];
  }

  /// Null unless the record is acquired.
  @Nullable Lock lock(long offset) {
    int index = locate(offset);
    return index < 0 ? null : requireNonNull(recent).lock(index);
  }

  /// Changes a record that is not blocked.
  ///
  /// @param entry [Entry#NONE] to finish it
  /// @param lock null unless it becomes acquired
  void set(long offset, long entry, @Nullable Lock lock) {
    int index = locate(offset);
    Page page = requireNonNull(recent);
    long before = page.entries[index];
    Invariant.check(
        before != Entry.NONE && !Entry.is(before, RecordState.BLOCKED),
        "only a key's first record may change",
        "a page");
    Invariant.check(
        (lock != null) == Entry.is(entry, RecordState.ACQUIRED),
        "exactly the acquired records must have a lock",
        "a page");
    Invariant.check(
        entry == Entry.NONE || !Entry.is(before, RecordState.ARCHIVING),
        "an archiving record must not be delivered again",
        "a page");
    put(page, index, entry);
    page.lock(index, lock);
    changedSlots.set(page.slot);
    if (page.key(index) != 0 && (entry == Entry.NONE || Entry.is(entry, RecordState.ARCHIVING))) {
      leaveChain(page, index);
    }
    if (page.live == 0) {
      remove(page);
    }
  }

  /// The lowest offset that is ready; -1 if there is none.
  long firstReady() {
    if (withReady.isEmpty()) {
      return -1;
    }
    Page page = withReady.first();
    while (!Entry.is(page.entries[page.readyFrom], RecordState.READY)) {
      page.readyFrom++;
    }
    recent = page;
    return page.offset(page.readyFrom);
  }

  /// The lowest offset; -1 if there is none.
  long first() {
    long[] first = {-1};
    visit(
        0,
        (offset, _) -> {
          first[0] = offset;
          return false;
        });
    return first[0];
  }

  /// No delayed record is due before this time; [Page#NEVER] if there is none.
  long nextDueMs() {
    return count(RecordState.DELAYED) == 0 ? Page.NEVER : byDue.first().dueMs;
  }

  /// Makes the delayed records of one page ready, as far as they are due.
  ///
  /// @return false if no page had any
  boolean promote(long nowMs) {
    if (byDue.isEmpty() || byDue.first().dueMs > nowMs) {
      return false;
    }
    Page page = requireNonNull(byDue.pollFirst());
    page.dueMs = Page.NEVER;
    long nextMs = Page.NEVER;
    for (int i = 0; i < page.size; i++) {
      long entry = page.entries[i];
      if (Entry.is(entry, RecordState.DELAYED) && Entry.timeMs(entry) <= nowMs) {
        put(page, i, Entry.withState(entry, RecordState.READY));
      } else if (Entry.is(entry, RecordState.DELAYED)) {
        nextMs = Math.min(nextMs, Entry.timeMs(entry));
      }
    }
    expect(page, nextMs);
    return true;
  }

  /// The lowest wanted offset from `fromOffset` to its page's end whose record is delayed until
  /// `untilMs` at most; -1 if there is none.
  long firstDueInPage(long fromOffset, long untilMs, LongPredicate wanted) {
    Map.Entry<Long, Page> floor = pages.floorEntry(fromOffset);
    if (floor == null || floor.getValue().dueMs > untilMs) {
      return -1;
    }
    Page page = floor.getValue();
    for (int i = 0; i < page.size; i++) {
      long entry = page.entries[i];
      if (Entry.is(entry, RecordState.DELAYED)
          && Entry.timeMs(entry) <= untilMs
          && page.offset(i) >= fromOffset
          && wanted.test(page.offset(i))) {
        return page.offset(i);
      }
    }
    return -1;
  }

  /// Where the first page after an offset begins; -1 if there is none.
  long nextPageOffset(long offset) {
    Long base = pages.higherKey(offset);
    return base == null ? -1 : base;
  }

  /// Visits the records from an offset on. The visitor may change the record that it is given.
  void visit(long fromOffset, Visitor visitor) {
    Long floor = pages.floorKey(fromOffset);
    for (var next = pages.ceilingEntry(floor == null ? fromOffset : floor);
        next != null;
        next = pages.higherEntry(next.getKey())) {
      Page page = next.getValue();
      for (int i = 0; i < page.size; i++) {
        if (page.entries[i] != Entry.NONE
            && page.offset(i) >= fromOffset
            && !visitor.visit(page.offset(i), page.entries[i])) {
          return;
        }
      }
    }
  }

  int changedPages() {
    return changedSlots.cardinality();
  }

  /// Merges each changed page into its predecessor, if both are small. That at most doubles the
  /// changed pages, which must then be stored atomically.
  void merge() {
    for (int slot : changedSlots.stream().toArray()) {
      Page page = slot < bySlot.size() ? bySlot.get(slot) : null;
      Map.Entry<Long, Page> lower =
          page == null || page == last ? null : pages.lowerEntry(page.base);
      if (page != null
          && lower != null
          && lower.getValue().live + page.live <= Page.RECORDS_MAX / 2) {
        merge(lower.getValue(), page);
      }
    }
  }

  /// Encodes the pages that have changed since the last call. A removed one has no bytes.
  SortedMap<Integer, ByteBuffer> takeChanges(ByteBuffer scratch) {
    SortedMap<Integer, ByteBuffer> changes = new TreeMap<>();
    for (int slot = changedSlots.nextSetBit(0);
        slot >= 0;
        slot = changedSlots.nextSetBit(slot + 1)) {
      Page page = slot < bySlot.size() ? bySlot.get(slot) : null;
      if (page != null) {
        page.compact();
      }
      changes.put(slot, page == null ? Reader.NO_BYTES : PageCodec.encode(page, scratch));
    }
    changedSlots.clear();
    return changes;
  }

  private void merge(Page lower, Page page) {
    lower.compact();
    page.compact();
    if (lower.hasSpaceFor(page.offset(page.size - 1))) {
      lower.absorb(page);
      if (lower.ready > 0) {
        withReady.add(lower);
      }
      expect(lower, page.dueMs);
      changedSlots.set(lower.slot);
      remove(page);
    }
  }

  private void add(Page page, long offset, long entry, long key) {
    int index = page.append(offset, key);
    long previous = key == 0 ? LastKeyOffsets.NONE : lastOffsets.put(key, offset);
    put(
        page,
        index,
        previous == LastKeyOffsets.NONE ? entry : Entry.withState(entry, RecordState.BLOCKED));
    changedSlots.set(page.slot);
    keyed += key == 0 ? 0 : 1;
    if (previous != LastKeyOffsets.NONE) {
      int at = locate(previous);
      requireNonNull(recent).link(at, key, offset);
    }
  }

  private void leaveChain(Page page, int index) {
    long successor = page.successor(index);
    if (successor == 0) {
      lastOffsets.remove(page.key(index));
    } else {
      int at = locate(successor);
      Page its = requireNonNull(recent);
      long entry = its.entries[at];
      Invariant.check(
          Entry.is(entry, RecordState.BLOCKED), "a key's later records must be blocked", "a page");
      put(
          its,
          at,
          Entry.withState(
              entry, Entry.timeMs(entry) == 0 ? RecordState.READY : RecordState.DELAYED));
    }
    page.link(index, 0, 0);
    keyed--;
  }

  private void put(Page page, int index, long entry) {
    long before = page.entries[index];
    page.entries[index] = entry;
    if (before != Entry.NONE) {
      counts[Entry.state(before).ordinal()]--;
      page.live--;
      size--;
    }
    if (entry != Entry.NONE) {
      counts[Entry.state(entry).ordinal()]++;
      page.live++;
      size++;
    }
    if (Entry.is(before, RecordState.READY) && --page.ready == 0) {
      withReady.remove(page);
    }
    if (Entry.is(entry, RecordState.READY)) {
      page.readyFrom = Math.min(page.readyFrom, index);
      if (page.ready++ == 0) {
        withReady.add(page);
      }
    } else if (Entry.is(entry, RecordState.DELAYED)) {
      expect(page, Entry.timeMs(entry));
    }
  }

  private void expect(Page page, long dueMs) {
    if (dueMs < page.dueMs) {
      byDue.remove(page);
      page.dueMs = dueMs;
      byDue.add(page);
    }
  }

  /// The offset's index in [#recent]; negative if there is none.
  private int locate(long offset) {
    Page page = recent;
    if (page == null
        || offset < page.base
        || page.size == 0
        || offset > page.offset(page.size - 1)) {
      Map.Entry<Long, Page> floor = pages.floorEntry(offset);
      page = floor == null ? null : floor.getValue();
      recent = page;
    }
    return page == null ? -1 : page.indexOf(offset);
  }

  private Page newPage(int slot, long base) {
    Invariant.check(
        last == null || last.offset(last.size - 1) < base, "pages must not overlap", "a page");
    Invariant.check(!usedSlots.get(slot), "a slot must have one page", "a page");
    var page = new Page(slot, base);
    while (bySlot.size() <= slot) {
      bySlot.add(null);
    }
    bySlot.set(slot, page);
    usedSlots.set(slot);
    pages.put(base, page);
    last = page;
    return page;
  }

  private void remove(Page page) {
    pages.remove(page.base);
    withReady.remove(page);
    byDue.remove(page);
    bySlot.set(page.slot, null);
    usedSlots.clear(page.slot);
    recent = null;
    if (page == last) {
      last = pages.isEmpty() ? null : pages.lastEntry().getValue();
    }
  }
}
