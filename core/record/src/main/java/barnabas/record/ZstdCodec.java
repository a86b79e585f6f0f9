package barnabas.record;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Zstandard (RFC 8878). A separate class, so that the native library is loaded only when a batch
/// needs it. With the testkit the application supplies the library, so only its API of 2021 is used
/// (kafka-clients 2.8 brings 1.4.9).
///
/// The library rejects windows above 2^27 bytes, the size for level 22, which is the highest that a
/// client can set. Window memory is touched only as output fills it.
final class ZstdCodec {

  private ZstdCodec() {}

  /// Loads the native library, if that was not done yet.
  static void load() {
    Native.load();
    Bindings.link();
  }

  static InputStream decompressing(InputStream compressed) throws IOException {
    return new ZstdInputStreamNoFinalizer(compressed);
  }

  static OutputStream compressing(OutputStream sink, int level) throws IOException {
    return new ZstdOutputStreamNoFinalizer(sink, level);
  }

  /// The library's first stream links its functions, which takes about 0.4 s of CPU time.
  private static final class Bindings {
    static {
      try {
        compressing(OutputStream.nullOutputStream(), 1).close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Initializes this class.
    static void link() {}
  }
}
