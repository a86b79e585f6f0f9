package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The checker of an [OperatorRun]: the records that were readable, and whose loss no command has
/// named.
final class ExpectedRecords {
  private final boolean compacted;
  private SortedMap<Long, Site.Record> records = new TreeMap<>();

  /// A replica may still serve these for a while.
  private final Set<Site.Record> givenUp = new HashSet<>();

  /// @param compacted whether a record may go once a later one has its key
  ExpectedRecords(boolean compacted) {
    this.compacted = compacted;
  }

  void add(SortedMap<Long, Site.Record> written) {
    records.putAll(written);
  }

  /// Expects all that a cluster serves now, such as records that it has adopted.
  void follow(Site site) {
    records = site.read();
    records.values().removeIf(givenUp::contains);
  }

  /// Gives up the records of [`from`, `to`), and those that compaction may have removed for them.
  void lose(long from, long to) {
    SortedMap<Long, Site.Record> before = new TreeMap<>(records);
    records.entrySet().removeIf(each -> isSuperseded(each, before));
    records.subMap(from, Math.max(from, to)).clear();
    before.keySet().removeAll(records.keySet());
    givenUp.addAll(before.values());
  }

  void assertServedBy(Site site) {
    SortedMap<Long, Site.Record> served = site.read();
    SortedMap<Long, Site.Record> lost = new TreeMap<>(records);
    lost.entrySet()
        .removeIf(
            each ->
                served.get(each.getKey()) instanceof Site.Record found
                    ? found.equals(each.getValue())
                    : isSuperseded(each, served));
    assertThat(lost.keySet()).as("offsets that are lost").isEmpty();
  }

  private boolean isSuperseded(
      Map.Entry<Long, Site.Record> record, SortedMap<Long, Site.Record> all) {
    return compacted
        && all.tailMap(record.getKey() + 1).values().stream()
            .anyMatch(later -> later.key().equals(record.getValue().key()));
  }
}
