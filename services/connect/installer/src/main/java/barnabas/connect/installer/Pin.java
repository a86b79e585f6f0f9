package barnabas.connect.installer;

import barnabas.connect.Coordinates;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// A jar pinned to a checksum.
///
/// @param sha256 in hexadecimal
record Pin(Coordinates jar, String sha256) {

  static Pin of(Coordinates jar, Path file) throws IOException {
    MessageDigest digest = digest();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return new Pin(jar, HexFormat.of().formatHex(digest.digest()));
  }

  /// One checksum over several jars.
  static String checksum(List<Pin> pins) {
    MessageDigest digest = digest();
    pins.forEach(pin -> digest.update((pin + "\n").getBytes(StandardCharsets.UTF_8)));
    return HexFormat.of().formatHex(digest.digest());
  }

  boolean holdsFor(Path file) throws IOException {
    return Files.isRegularFile(file) && of(jar, file).equals(this);
  }

  /// Its line in the lock file.
  @Override
  public String toString() {
    return sha256 + "  " + jar;
  }

  private static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}
