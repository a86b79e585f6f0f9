package barnabas.tools.records;

import barnabas.admin.connection.ToolLoop;
import barnabas.client.Consumer;
import barnabas.client.ConsumerListener;
import barnabas.client.ConsumerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the offset at which the last N records of each partition start. Markers, aborted records
/// and compaction leave gaps in the offsets, so it reads backwards in growing steps and counts. A
/// step that has grown far beyond a wide gap is given up, and the rest is bisected. Owned by the
/// tool's loop.
final class LastRecords implements ConsumerListener {

  private static final long POLL_MS = 5;

  /// Extra offsets read in the first step, which usually avoids a second.
  private static final long SPARE_OFFSETS = 64;

  /// A step is too long if it has four times the wanted records, and this many more.
  private static final long SPARE_RECORDS = 10_000;

  private final ToolLoop loop;
  private final Consumer consumer;
  private final long wanted;
  private final Reply<SortedMap<TopicPartition, Start>> outcome;
  private final SortedMap<TopicPartition, Search> searches = new TreeMap<>();
  private final SortedMap<TopicPartition, Start> found = new TreeMap<>();
  private boolean closed;

  LastRecords(
      ToolLoop loop,
      ConsumerSettings settings,
      long wanted,
      Reply<SortedMap<TopicPartition, Start>> outcome) {
    this.loop = loop;
    this.wanted = wanted;
    this.outcome = outcome;
    this.consumer = new Consumer(loop.loop(), loop.connector(), loop.randomness(), settings, this);
  }

  void find(SortedMap<TopicPartition, Long> firsts, SortedMap<TopicPartition, Long> ends) {
    ends.forEach(
        (partition, end) -> {
          long first = firsts.getOrDefault(partition, 0L);
          if (end - first <= wanted) {
            found.put(partition, new Start(first, 0));
          } else {
            searches.put(partition, new Search(first, end));
          }
        });
    consumer.assign(searches.keySet());
    searches.forEach((partition, search) -> stepBack(partition, search, wanted + SPARE_OFFSETS));
    poll();
  }

  Consumer consumer() {
    return consumer;
  }

  void close() {
    closed = true;
    consumer.abandon();
  }

  @Override
  public void records(TopicPartition partition, List<Record> records) {
    Search search = searches.get(partition);
    if (search != null) {
      search.count += records.stream().filter(record -> record.offset() < search.to).count();
    }
    if (search == null || consumer.position(partition) >= search.to) {
      consumer.pause(partition);
    }
  }

  @Override
  public int recordBytesMax() {
    return ConsumeRun.RECORD_BYTES_MAX;
  }

  @Override
  public void failed(ErrorCode code, String message) {
    close();
    outcome.failed(code, message);
  }

  private void poll() {
    if (closed) {
      return;
    }
    new TreeMap<>(searches).forEach(this::goOn);
    if (searches.isEmpty()) {
      close();
      outcome.answered(found);
    } else {
      loop.loop().after(POLL_MS, this::poll);
    }
  }

  private void goOn(TopicPartition partition, Search search) {
    if (consumer.position(partition) < search.to) {
      if (search.count - search.countAfter > 4 * wanted + SPARE_RECORDS) {
        search.first = search.from + 1;
        search.from = search.to;
        search.count = search.countAfter;
        search.bisects = true;
        stepBack(partition, search, Long.MAX_VALUE);
      }
      return;
    }
    if (search.count >= wanted || search.from == search.first) {
      searches.remove(partition);
      found.put(partition, new Start(search.from, Math.max(0, search.count - wanted)));
    } else {
      stepBack(partition, search, 4 * (search.to - search.from));
    }
  }

  private void stepBack(TopicPartition partition, Search search, long offsets) {
    search.to = search.from;
    search.countAfter = search.count;
    search.from -=
        Math.min(offsets, Math.ceilDiv(search.to - search.first, search.bisects ? 2 : 1));
    consumer.seek(partition, search.from);
    consumer.resume(partition);
  }

  /// The offset to read from, and the number of records to skip there.
  record Start(long offset, long surplus) {}

  /// The offset range being read, and the number of records found from its start onwards.
  private static final class Search {
    long first;
    long from;
    long to;
    long count;

    /// The part of the count from [#to] on.
    long countAfter;

    /// Whether there are enough records from [#first] on.
    boolean bisects;

    Search(long first, long end) {
      this.first = first;
      this.from = end;
    }
  }
}
