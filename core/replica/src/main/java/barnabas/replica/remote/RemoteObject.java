package barnabas.replica.remote;

import barnabas.log.file.BytesFile;
import barnabas.log.file.FileWindow;
import barnabas.log.producer.AbortedTransaction;
import barnabas.record.BatchHeader;
import barnabas.replica.schema.Footer;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;

/// An object with batches, and its index. Only the methods that take a store block.
public record RemoteObject(String path, Footer footer) {
  public int blockCount() {
    return footer.blocks().size();
  }

  /// The first block that ends after an offset of this object.
  public int holding(long offset) {
    int block = 0;
    while (offset(block + 1) <= offset) {
      block++;
    }
    return block;
  }

  /// Where a block begins; for [#blockCount], where the last one ends.
  public int position(int block) {
    return block == 0 ? 0 : footer.blocks().get(block - 1).endPosition();
  }

  /// Like [#position], as an offset.
  public long offset(int block) {
    return block == 0 ? footer.baseOffset() : footer.blocks().get(block - 1).endOffset();
  }

  /// The aborted transactions that overlap the offsets [`from`, `to`).
  public List<AbortedTransaction> aborted(long from, long to) {
    return footer.aborted().stream()
        .filter(each -> each.lastOffset() >= from && each.firstOffset() < to)
        .map(
            each ->
                new AbortedTransaction(each.producerId(), each.firstOffset(), each.lastOffset()))
        .toList();
  }

  /// Downloads and checks the blocks [`from`, `to`) with one request.
  ///
  /// @return the first damaged block, or `to`
  /// @throws DamagedObject if that is `from`
  public int download(ObjectStore store, int from, int to, ByteBuffer target) throws IOException {
    ByteBuffer bytes = target.slice(0, position(to) - position(from));
    get(store, position(from), bytes);
    int block = from;
    while (block < to && isIntact(block, bytes, position(block) - position(from))) {
      block++;
    }
    if (block == from) {
      throw damaged(from);
    }
    return block;
  }

  /// Passes the batches from an offset to the block `endBlock` to a visitor, each with confirmed
  /// offsets.
  ///
  /// @param requestBytes the size of a download; at least [ObjectContent#BLOCK_BYTES]
  /// @param more asked before each download
  void scan(
      ObjectStore store,
      long offset,
      int endBlock,
      int requestBytes,
      BooleanSupplier more,
      Visitor visitor)
      throws IOException {
    ByteBuffer buffer =
        ByteBuffer.allocate(Math.min(requestBytes, position(endBlock) - position(holding(offset))));
    for (int from = holding(offset), to; from < endBlock && more.getAsBoolean(); from = to) {
      to = from + 1;
      while (to < endBlock && position(to + 1) - position(from) <= requestBytes) {
        to++;
      }
      boolean streamed = position(to) - position(from) > requestBytes;
      to = streamed ? to : download(store, from, to, buffer);
      int size = position(to) - position(from);
      var window =
          new FileWindow(
              streamed
                  ? new BlockBytes(store, position(from), buffer)
                  : new BytesFile(path, buffer),
              size);
      for (int position = 0; position < size; ) {
        BatchHeader batch = window.batchAt(position);
        if (batch == null
            || batch.baseOffset() < 0
            || batch.baseOffset() >= offset(to) - batch.lastOffsetDelta()
            || (streamed && batch.nextOffset() != offset(to))) {
          throw damaged(from);
        }
        position += batch.sizeInBytes();
        if (batch.nextOffset() > offset) {
          visitor.batch(batch, window);
        }
      }
    }
  }

  private boolean isIntact(int block, ByteBuffer received, int at) {
    int size = position(block + 1) - position(block);
    return at + size <= received.position()
        && RemoteCodec.crc(received.slice(at, size)) == footer.blocks().get(block).crc();
  }

  private void get(ObjectStore store, long position, ByteBuffer target) throws IOException {
    try {
      store.get(path, position, target);
    } catch (MissingObject _) {
      throw new DamagedObject(path, "missing", offset(0), offset(blockCount()));
    }
  }

  private DamagedObject damaged(int block) {
    return new DamagedObject(path, "damaged", offset(block), offset(block + 1));
  }

  /// See [#scan].
  public interface Visitor {
    void batch(BatchHeader batch, FileWindow bytes) throws IOException;
  }

  /// A block that exceeds the buffer, and is downloaded in parts.
  private final class BlockBytes implements ReadableFile {
    private final ObjectStore store;
    private final int start;
    private final ByteBuffer part;
    private long partPosition;

    BlockBytes(ObjectStore store, int start, ByteBuffer buffer) {
      this.store = store;
      this.start = start;
      this.part = buffer.duplicate().limit(0);
    }

    @Override
    public String path() {
      return path;
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int before = target.position();
      for (long at = position; target.hasRemaining(); at = partPosition + part.limit()) {
        if (at < partPosition || at >= partPosition + part.limit()) {
          ByteBuffer next = part.limit(0).duplicate().clear();
          get(store, start + at, next);
          partPosition = at;
          if (!part.limit(next.position()).hasRemaining()) {
            break;
          }
        }
        int index = (int) (at - partPosition);
        target.put(part.slice(index, Math.min(target.remaining(), part.limit() - index)));
      }
      return target.position() - before;
    }
  }
}
