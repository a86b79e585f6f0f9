package barnabas.host.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import barnabas.host.disk.HostDisk;
import barnabas.world.Folder;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Allocates buffers in Linux's transparent huge pages. A direct write from such memory reaches the
/// device as one segment instead of one per 4 KiB.
final class HugePages {

  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);
  private static final long PAGE_BYTES = 2 << 20;

  /// The largest ordinary page of any processor.
  private static final long SMALL_PAGE_BYTES = 64 << 10;

  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;

  private HugePages() {}

  /// A direct buffer, aligned to a sector, that lives as long as the process. The buffer uses
  /// ordinary pages if it is smaller than a huge page, or if the system has no huge pages. The
  /// first call takes some tens of milliseconds.
  @SuppressWarnings("restricted")
  static ByteBuffer buffer(int bytes) {
    if (!"Linux".equals(System.getProperty("os.name"))) {
      return Folder.alignedBuffer(bytes);
    }
    boolean huge = bytes >= PAGE_BYTES;
    long alignment = huge ? PAGE_BYTES : SMALL_PAGE_BYTES;
    long size = Math.ceilDiv(bytes, alignment) * alignment;
    try {
      // Not by an Arena, which touches the memory before the kernel has the advice.
      MethodHandle allocate =
          CLibrary.link("aligned_alloc", FunctionDescriptor.of(ADDRESS, JAVA_LONG, JAVA_LONG));

      var memory = (MemorySegment) allocate.invokeExact(alignment, size);
      if (memory.address() == 0) {
        return Folder.alignedBuffer(bytes);
      }
      if (huge && (int) madvise().invokeExact(memory, size, MADV_HUGEPAGE) != 0) {
        LOG.debug("the kernel has no transparent huge pages");
      }
      return memory.reinterpret(bytes).fill((byte) 0).asByteBuffer();
    } catch (Throwable unlinked) {
      LOG.info("the write cache has no huge pages: {}", unlinked.toString());
      return Folder.alignedBuffer(bytes);
    }
  }

  /// Returns the physical memory of a [#buffer] to the system; false if it can't.
  static boolean discard(ByteBuffer buffer) {
    MemorySegment memory = MemorySegment.ofBuffer(buffer);
    // The advice applies to whole pages, which an ordinary buffer may share with other data.
    if (!"Linux".equals(System.getProperty("os.name"))
        || (memory.address() | memory.byteSize()) % SMALL_PAGE_BYTES != 0) {
      return false;
    }
    try {
      if ((int) madvise().invokeExact(memory, memory.byteSize(), MADV_DONTNEED) != 0) {
        LOG.debug("the kernel did not take back unused memory");
      }
    } catch (Throwable unlinked) {
      LOG.debug("unused memory is not returned: {}", unlinked.toString());
    }
    return true;
  }

  private static MethodHandle madvise() throws IOException {
    return CLibrary.link("madvise", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  }
}
