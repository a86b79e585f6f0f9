package barnabas.replica.remote;

import barnabas.log.file.BytesFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.producer.AbortedTransaction;
import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.schema.Footer;
import barnabas.replica.schema.Manifest;
import barnabas.world.Invariant;
import barnabas.world.ObjectStore;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The bytes of a new object: blocks of batches, then the footer. It checks the batches and
/// computes the footer while they are sent, so an upload reads them once and keeps one piece in
/// memory. Owned by its store task.
public final class ObjectContent implements ObjectStore.Content {
  /// The size of a block, unless it is one larger batch.
  public static final int BLOCK_BYTES = 256 << 10;

  private final long baseOffset;
  private final List<Block> blocks;
  private final List<Footer.Aborted> aborted;
  private final EpochHistory expectedEpochs;
  private final int batchBytes;
  private final boolean lost;
  private String storedName = "";

  /// It grows by the name in [#put].
  private int footerBytes;

  private @Nullable Pass pass;

  /// Whole batches in a file.
  public record Block(ReadableFile file, long position, int size, long endOffset) {
    public static Block of(ByteBuffer batches, long endOffset) {
      return new Block(new BytesFile("memory", batches), 0, batches.remaining(), endOffset);
    }
  }

  /// @param baseOffset the first batch may begin before it
  /// @param aborted all aborted transactions that overlap the blocks
  /// @param epochs those of the batches, which their checksums don't cover
  public ObjectContent(
      long baseOffset,
      List<Block> blocks,
      Collection<AbortedTransaction> aborted,
      EpochHistory epochs) {
    this(baseOffset, blocks, aborted, epochs, false);
  }

  private ObjectContent(
      long baseOffset,
      List<Block> blocks,
      Collection<AbortedTransaction> aborted,
      EpochHistory epochs,
      boolean lost) {
    this.lost = lost;
    this.expectedEpochs = new EpochHistory(epochs.entries());
    this.baseOffset = baseOffset;
    this.blocks = List.copyOf(blocks);
    this.aborted =
        aborted.stream()
            .sorted(Comparator.comparingLong(AbortedTransaction::lastOffset))
            .map(
                each ->
                    new Footer.Aborted(each.producerId(), each.firstOffset(), each.lastOffset()))
            .toList();
    this.batchBytes = blocks.stream().mapToInt(Block::size).sum();
    this.footerBytes = footerSize();
  }

  /// An object that fails each read of the offsets [`from`, `to`), as their damaged batches did.
  public static ObjectContent ofLost(long from, long to, int leaderEpoch) {
    return new ObjectContent(
        from,
        List.of(Block.of(BatchFilter.placeholder(from, to - 1, leaderEpoch, -1).bytes(), to)),
        List.of(),
        new EpochHistory(List.of(new EpochHistory.Entry(leaderEpoch, from))),
        true);
  }

  /// An object for the offsets [`from`, `to`), with markers and then with placeholders, which
  /// readers skip as they do after compaction.
  static ObjectContent withoutRecords(
      long from, long to, List<Manifest.Transaction> marked, EpochHistory epochs, long nowMs) {
    List<Block> blocks = new ArrayList<>();
    for (long offset = from; offset < to; offset = blocks.getLast().endOffset) {
      RecordBatch batch;
      if (blocks.size() < marked.size()) {
        Manifest.Transaction each = marked.get(blocks.size());
        batch =
            new ControlMarker(each.committed(), 0)
                .batch(each.producerId(), each.producerEpoch(), nowMs);
        batch.assign(offset, epochs.epochAt(offset));
      } else {
        long end = Math.min(to, offset + Integer.MAX_VALUE);
        for (EpochHistory.Entry each : epochs.entries()) {
          end = each.startOffset() > offset ? Math.min(end, each.startOffset()) : end;
        }
        batch = BatchFilter.placeholder(offset, end - 1, epochs.epochAt(offset), -1);
      }
      blocks.add(Block.of(batch.bytes(), batch.nextOffset()));
    }
    return new ObjectContent(from, blocks, List.of(), epochs);
  }

  @Override
  public long size() {
    return (long) batchBytes + footerBytes;
  }

  public long endOffset() {
    return blocks.getLast().endOffset;
  }

  @Override
  public InputStream open() {
    pass = new Pass();
    return pass;
  }

  /// The base offset of the block that is unreadable or damaged; -1 if none is.
  public long damagedOffset() {
    return pass == null ? -1 : pass.damagedOffset;
  }

  void put(ObjectStore store, RemotePrefix prefix, ObjectName name) throws IOException {
    storedName = prefix.storedName(name);
    footerBytes = footerSize();
    store.put(prefix.path(name), this);
  }

  /// The entry of the object, once it is stored.
  Manifest.Entry entry(ObjectName name, long nowMs) {
    long newestMs = sent().index.stream().mapToLong(Footer.Block::maxTimestamp).max().orElseThrow();
    return new Manifest.Entry(
        name.number(),
        name.leaderEpoch(),
        name.nonce(),
        baseOffset,
        endOffset(),
        batchBytes,
        newestMs,
        footerBytes,
        newestMs < 0 ? nowMs : newestMs,
        0);
  }

  /// The leader epochs of the stored batches.
  EpochHistory epochs() {
    return sent().epochs;
  }

  /// The transactions without a marker after the stored batches, given those before them.
  List<Manifest.Transaction> unmarked(List<Manifest.Transaction> before) {
    Map<Long, Manifest.Transaction> open = new TreeMap<>();
    before.forEach(each -> open.put(each.producerId(), each));
    open.keySet().removeAll(sent().marked);
    sent().open.forEach((id, epoch) -> open.put(id, new Manifest.Transaction(id, epoch, true)));
    for (Footer.Aborted each : aborted) {
      if (each.lastOffset() >= endOffset()) {
        open.computeIfPresent(
            each.producerId(), (_, transaction) -> transaction.withCommitted(false));
      }
    }
    return List.copyOf(open.values());
  }

  private Pass sent() {
    Pass last = Objects.requireNonNull(pass);
    Invariant.equal(
        last.index.size(), blocks.size(), "a stored object must have been read whole", baseOffset);
    return last;
  }

  private int footerSize() {
    return footer(Collections.nCopies(blocks.size(), Footer.Block.DEFAULT)).remaining();
  }

  private ByteBuffer footer(List<Footer.Block> index) {
    return RemoteCodec.encode(new Footer(baseOffset, index, aborted, lost, storedName));
  }

  /// One reading from the beginning.
  private final class Pass extends InputStream {
    private final List<Footer.Block> index = new ArrayList<>();
    private final EpochHistory epochs = new EpochHistory(List.of());
    private final Map<Long, Short> open = new TreeMap<>();
    private final Set<Long> marked = new TreeSet<>();
    private final CRC32C blockCrc = new CRC32C();
    private final CRC32C batchCrc = new CRC32C();
    private ByteBuffer piece = ByteBuffer.allocate(Math.min(BLOCK_BYTES, batchBytes)).limit(0);
    private long sentBytes;
    private int positionInBlock;
    private int batchBytesLeft;
    private int expectedCrc;
    private long nextOffset = baseOffset;
    private long maxTimestamp = -1;
    private long damagedOffset = -1;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int countMax) throws IOException {
      if (sentBytes == size()) {
        return -1;
      } else if (sentBytes == batchBytes) {
        piece = footer(index);
      } else if (!piece.hasRemaining()) {
        try {
          readPiece(blocks.get(index.size()));
        } catch (IOException unreadable) {
          damagedOffset = blockOffset();
          throw unreadable;
        }
      }
      int count = Math.min(countMax, piece.remaining());
      piece.get(target, from, count);
      sentBytes += count;
      return count;
    }

    private void readPiece(Block block) throws IOException {
      int size = Math.min(piece.capacity(), block.size - positionInBlock);
      require(block.file.read(block.position + positionInBlock, piece.clear().limit(size)) == size);
      piece.rewind();
      for (int at = 0; at < size; ) {
        at += batchBytesLeft == 0 ? beginBatch(at) : 0;
        int count = Math.min(batchBytesLeft, size - at);
        batchCrc.update(piece.array(), at, count);
        at += count;
        batchBytesLeft -= count;
        require(batchBytesLeft > 0 || (int) batchCrc.getValue() == expectedCrc);
      }
      blockCrc.update(piece.array(), 0, size);
      positionInBlock += size;
      if (positionInBlock == block.size) {
        require(batchBytesLeft == 0 && nextOffset == block.endOffset);
        index.add(
            new Footer.Block(
                nextOffset, (int) sentBytes + size, maxTimestamp, (int) blockCrc.getValue()));
        blockCrc.reset();
        positionInBlock = 0;
        maxTimestamp = -1;
      }
    }

    /// Returns the number of bytes that the batch's checksum does not cover.
    private int beginBatch(int at) throws IOException {
      require(
          piece.limit() - at >= BatchHeader.HEADER_BYTES
              && RecordBatches.declaredSize(piece, at) > 0);
      BatchHeader batch = BatchHeader.headerAt(piece, at);
      require(
          batch.magic() == BatchHeader.CURRENT_MAGIC
              && batch.partitionLeaderEpoch() == expectedEpochs.epochAt(nextOffset)
              && (batch.baseOffset() == nextOffset || sentBytes + at == 0));
      epochs.wrote(batch.partitionLeaderEpoch(), nextOffset);
      nextOffset = batch.nextOffset();
      maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
      if (batch.isControl()) {
        open.remove(batch.producerId());
        marked.add(batch.producerId());
      } else if (batch.isTransactional() && batch.recordCount() > 0) {
        open.put(batch.producerId(), batch.producerEpoch());
      }
      expectedCrc = batch.crc();
      batchCrc.reset();
      batchBytesLeft = batch.sizeInBytes() - BatchHeader.CRC_START;
      return BatchHeader.CRC_START;
    }

    private long blockOffset() {
      return index.isEmpty() ? baseOffset : index.getLast().endOffset();
    }

    private void require(boolean intact) throws IOException {
      if (!intact) {
        throw new IOException("the local batches from offset " + blockOffset() + " are damaged");
      }
    }
  }
}
