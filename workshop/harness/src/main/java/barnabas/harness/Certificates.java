package barnabas.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A certificate authority, created with OpenSSL. All instances have the same name and differ only
/// in their keys.
public final class Certificates {
  public static final String STORE_PASSWORD = "store-secret";

  private static final String NEW =
      "req -x509 -days 90 -noenc -newkey ec -pkeyopt ec_paramgen_curve:P-256"
          + " -subj /O=Compat/CN=%1$s -keyout %1$s.key -out %1$s.crt";

  private final Path folder;

  public Certificates() throws IOException {
    folder = Folders.temporary();
    openssl(NEW.formatted("authority") + " -addext keyUsage=critical,keyCertSign,cRLSign");
  }

  public Path authority() {
    return folder.resolve("authority.crt");
  }

  /// A PEM file with a key and its certificate, which is also good for a server on 127.0.0.1.
  public Path pem(String name) throws IOException {
    openssl(
        NEW.formatted(name)
            + " -CA authority.crt -CAkey authority.key"
            + " -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1");
    return Files.writeString(
        folder.resolve(name + ".pem"),
        Files.readString(folder.resolve(name + ".key")) + certificate(name));
  }

  /// The same as a PKCS#12 file.
  public Path store(String name) throws IOException {
    openssl(
        "pkcs12 -export -in %s -out %s.p12 -passout pass:%s"
            .formatted(pem(name).getFileName(), name, STORE_PASSWORD));
    return folder.resolve(name + ".p12");
  }

  /// The one that was last issued for a name, in PEM.
  public String certificate(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".crt"));
  }

  private void openssl(String arguments) {
    Program.mustRun(folder, List.of(("openssl " + arguments).split(" ")));
  }
}
