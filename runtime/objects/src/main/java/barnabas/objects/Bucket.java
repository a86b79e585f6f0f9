package barnabas.objects;

import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The adapter of a vendor's SDK, below a [BucketStore]. Thread-safe. An operation may use its
/// arguments on any thread, and should end when its own thread is interrupted.
public interface Bucket {
  /// The length of a whole object, from position 0.
  int WHOLE = -1;

  /// @param ifAbsent asks the server to keep an existing object; some servers replace it anyway
  /// @return false if the server has kept an existing object
  boolean put(String name, ObjectStore.Content content, boolean ifAbsent) throws IOException;

  /// Writes the bytes that an object has within a range.
  ///
  /// @param length above 0, or [#WHOLE]
  /// @throws MissingObject only if the bucket itself exists
  void get(String name, long position, int length, Target target) throws IOException;

  /// One page of [ObjectStore#list].
  ///
  /// @param token that of the previous page
  Page list(String folder, @Nullable String token) throws IOException;

  /// Ignores missing objects.
  void delete(List<String> names) throws IOException;

  /// The bucket's settings that keep deleted objects, or remove others, each with its remedy.
  ///
  /// @param name of an existing object
  List<String> lifecycleWarnings(String name) throws IOException;

  void close();

  /// The value of `Content-MD5`, by which a server detects damage in transit.
  static byte[] md5(ObjectStore.Content content) throws IOException {
    try (InputStream bytes = content.open()) {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      bytes.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("this Java runtime lacks MD5", e);
    }
  }

  /// The destination of a download.
  interface Target {
    /// Discards what an earlier attempt has written. The caller closes the stream.
    OutputStream open() throws IOException;
  }

  /// @param sizes by the names within the folder; that of a subfolder ends with `/`
  /// @param token null on the last page
  record Page(Map<String, Long> sizes, @Nullable String token) {}
}
