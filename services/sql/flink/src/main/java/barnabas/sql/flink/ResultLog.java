package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.client.ProducerRecord;
import barnabas.record.BatchBuilder;
import barnabas.sql.engine.EncodedResults;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// The write-ahead log of one sink writer, which provides exactly-once output. The task's thread
/// may [#add] while another thread writes. No other calls overlap.
///
/// Results are numbered and stored in checkpoints. Once a checkpoint is complete, they are written
/// in a transaction together with the [Marker] that counts them. After a restart, the marker shows
/// which of the checkpoint's results are still unwritten. No transaction has to outlive its
/// process, so an outage of any length loses nothing.
final class ResultLog {
  /// Smaller results are not worth reading twice. If a topic refuses them, [#write] finds them.
  private static final int MEASURED_BYTES_MIN = 16 << 10;

  /// A transaction ends with the batch that takes it over this. Each commit waits for the disk.
  private static final int TRANSACTION_BYTES = 5 << 19;

  private static final int SHOWN_KEY_BYTES_MAX = 64;

  private final String writer;
  private final Spool spool;

  /// The position after the last result that has left the spool.
  private Marker marker = Marker.NONE;

  ResultLog(String writer, Path folder) {
    this.writer = writer;
    this.spool = new Spool(folder);
  }

  /// Reads what [#snapshot] wrote, and no further.
  static ResultLog restore(long checkpointId, DataInputStream in, Path folder) throws IOException {
    var log = new ResultLog(in.readUTF(), folder);
    long count = in.readLong();
    log.marker = new Marker(count, QueryCounters.of(in.readNBytes(in.readInt())));
    log.spool.restore(checkpointId, in);
    return log;
  }

  String writer() {
    return writer;
  }

  /// Adds a result. A record that is too large for its topic is replaced by a problem, if refused
  /// records are dropped.
  void add(byte[] result, Topics topics) throws IOException, InterruptedException {
    if (topics.dropsRefused()
        && result.length >= MEASURED_BYTES_MIN
        && Result.of(result) instanceof Result.Write write) {
      int bytes = RejectedRecord.bytes(write.record());
      int bytesMax = topics.recordBytesMax(write.record().topic());
      if (bytes > bytesMax) {
        String why = "it has %d bytes, and max.message.bytes allows %d".formatted(bytes, bytesMax);
        spool.add(dropped(write.record(), why).bytes());
        return;
      }
    }
    spool.add(result);
  }

  /// The size of the results added since the last snapshot.
  long freshBytes() {
    return spool.freshBytes();
  }

  void snapshot(long checkpointId, DataOutputStream out) throws IOException {
    byte[] counters = marker.counters().bytes();
    out.writeUTF(writer);
    out.writeLong(marker.count());
    out.writeInt(counters.length);
    out.write(counters);
    spool.snapshot(checkpointId, out);
  }

  /// Fences earlier instances of this writer, and writes the checkpoint's results that they left
  /// unwritten.
  ///
  /// @throws IllegalStateException if they have written more than the checkpoint contains, or less
  ///   than it presumes
  void recover(long checkpointId, Topics topics) throws IOException, InterruptedException {
    Marker found = topics.takeOver();
    if (found == null) {
      found = topics.search();
    }
    if (found.count() < marker.count()) {
      throw new IllegalStateException(
          "its checkpoint is newer than its topics: they have %d of its first %d results. Continuing would lose the others. Terminate the query and create it again"
              .formatted(found.count(), marker.count()));
    }
    while (marker.count() < found.count()) {
      if (!spool.has(checkpointId)) {
        throw new IllegalStateException(
            ("its checkpoint is missing or too old: it has written %d results, but the"
                    + " checkpoint covers only %d. Continuing would write duplicates. Restore the"
                    + " checkpoint folder, or terminate the query and create it again")
                .formatted(found.count(), marker.count()));
      }
      EncodedResults results = next(checkpointId);
      int written = (int) Math.min(results.size(), found.count() - marker.count());
      skip(results.subList(0, written), found);
      write(results, written, topics);
    }
    writeUpTo(checkpointId, topics);
  }

  /// Writes the results of a checkpoint that is complete.
  ///
  /// @return whether there were any
  boolean writeUpTo(long checkpointId, Topics topics) throws IOException, InterruptedException {
    boolean any = spool.has(checkpointId);
    while (spool.has(checkpointId)) {
      write(next(checkpointId), 0, topics);
    }
    return any;
  }

  /// Commits the marker again, because brokers forget old offsets and unused transactional ids.
  void renew(Topics topics) throws InterruptedException {
    topics.commit(List.of(), marker);
  }

  void close() throws IOException {
    spool.close();
  }

  private EncodedResults next(long checkpointId) throws IOException {
    var results = new EncodedResults();
    long bytes = 0;
    while (bytes < TRANSACTION_BYTES && spool.has(checkpointId)) {
      byte[] batch = spool.take();
      results.append(batch);
      bytes += batch.length;
    }
    return results;
  }

  /// Uses the committed counts, because only they include the records that the broker rejected.
  private void skip(List<Result> written, Marker found) {
    written.forEach(result -> marker = marker.with(result));
    marker = new Marker(marker.count(), found.counters().withLatest(marker.counters().latest()));
  }

  /// A broker rejects whole batches, so a permanently invalid record is found by bisection.
  private void write(EncodedResults results, int first, Topics topics) throws InterruptedException {
    List<RejectedRecord> rejections = new ArrayList<>();
    int done = first;
    int step = results.size();
    while (done < results.size()) {
      int count = Math.min(step, results.size() - done);
      var records = new Records(results, count);
      Marker next = marker;
      for (int index = done; index < done + count; index++) {
        if (rejections.isEmpty() && results.isWrittenRow(index)) {
          next = next.withRow();
          records.include(index);
        } else {
          Result kept = judged(results.get(index), rejections);
          next = next.with(kept);
          if (kept instanceof Result.Write) {
            records.include(index);
          }
        }
      }
      Refusal refusal = topics.commit(records, next);
      if (refusal == null) {
        marker = next;
        done += count;
        step = Math.min(results.size(), 2 * step);
      } else if (records.size() == 1 && !topics.dropsRefused()) {
        throw new IllegalStateException(
            "a result can't be written, since %s. The query continues once the topic accepts it"
                .formatted(dropped(records.getFirst(), refusal.reason()).reason()));
      } else if (records.size() == 1) {
        rejections.removeIf(RejectedRecord::isAlone);
        rejections.add(new RejectedRecord(records.getFirst(), refusal));
      } else if (records.isEmpty()) {
        throw new IllegalStateException(
            "its progress record can't be written: " + refusal.reason());
      } else {
        step = count / 2;
      }
    }
  }

  private static Result judged(Result result, List<RejectedRecord> rejections) {
    if (result instanceof Result.Write write) {
      for (RejectedRecord rejected : rejections) {
        if (rejected.isLike(write.record())) {
          return dropped(write.record(), rejected.refusal().reason());
        }
      }
    }
    return result;
  }

  private static Result.Problem dropped(ProducerRecord record, String why) {
    String key = record.key() == null ? "" : " (key " + shown(record.key()) + ")";
    String reason = "topic " + record.topic() + " rejects it: " + why + key;
    return new Result.Problem(Result.Problem.Kind.DROPPED, "", -1, -1, reason);
  }

  /// The key's format is not known here, so what is not text is given in hexadecimal.
  private static String shown(ByteBuffer key) {
    byte[] start = new byte[Math.min(key.remaining(), SHOWN_KEY_BYTES_MAX)];
    key.duplicate().get(start);
    String text = new String(start, UTF_8);
    boolean binary = text.chars().anyMatch(each -> Character.isISOControl(each) || each == 0xFFFD);
    return (binary ? "0x" + HexFormat.of().formatHex(start) : "'" + text + "'")
        + (start.length < key.remaining() ? "..." : "");
  }

  /// The target of a writer's transactions. Each method throws if the brokers fail.
  interface Topics {
    /// Fences the writer's earlier instance, and ends its open transaction.
    ///
    /// @return the last marker, unless there is none or it has expired
    @Nullable Marker takeOver() throws InterruptedException;

    /// The last marker, by the slow way that does not expire.
    Marker search() throws InterruptedException;

    /// Whether a record that its topic refuses is dropped, as before language version 6. Otherwise
    /// the write fails.
    boolean dropsRefused();

    /// A record above this is sure to be refused.
    int recordBytesMax(String topic) throws InterruptedException;

    /// Writes all or nothing.
    ///
    /// @return null, or why one of the records will never be taken
    @Nullable Refusal commit(List<ProducerRecord> records, Marker marker)
        throws InterruptedException;
  }

  /// The records of some results. Each access decodes one.
  private static final class Records extends AbstractList<ProducerRecord> implements RandomAccess {
    private final EncodedResults results;
    private final int[] indexes;
    private int size;

    Records(EncodedResults results, int capacity) {
      this.results = results;
      this.indexes = new int[capacity];
    }

    void include(int index) {
      indexes[size++] = index;
    }

    @Override
    public ProducerRecord get(int at) {
      return ((Result.Write) results.get(indexes[Objects.checkIndex(at, size)])).record();
    }

    @Override
    public int size() {
      return size;
    }
  }

  /// A record that the broker rejected. Similar records are dropped without another attempt.
  private record RejectedRecord(ProducerRecord record, Refusal refusal) {
    boolean isAlone() {
      return !isTooLarge() && !lacksKey();
    }

    boolean isLike(ProducerRecord other) {
      if (!other.topic().equals(record.topic())) {
        return false;
      }
      return isTooLarge()
          ? bytes(other) >= bytes(record)
          : lacksKey() ? other.key() == null : other.equals(record);
    }

    private boolean isTooLarge() {
      return refusal.code() == ErrorCode.MESSAGE_TOO_LARGE;
    }

    private boolean lacksKey() {
      return refusal.code() == ErrorCode.INVALID_RECORD && record.key() == null;
    }

    private static int bytes(ProducerRecord one) {
      return BatchBuilder.recordBytesMax(one.key(), one.value(), one.headers());
    }
  }
}
