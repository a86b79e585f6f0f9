package barnabas.tools.backup;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Secret;
import barnabas.copy.backup.Repository;
import barnabas.objects.ObjectStores;
import barnabas.tools.connection.Passwords;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.net.MalformedURLException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The options that name a repository and its password.
final class RepositoryOptions {
  @Parameters(
      arity = "0..1",
      paramLabel = "DESTINATION",
      description = "A folder, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX.")
  @Nullable String location;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "Has the password of encrypted backups. The first backup decides on encryption.")
  @Nullable Path passwordFile;

  /// @param creates whether an empty destination becomes a repository
  Repository open(boolean creates) throws IOException {
    String destination = requireLocation();
    Secret password = passwordFile == null ? null : Passwords.read(passwordFile);
    ObjectStore store = store(destination);
    try {
      return Repository.open(store, destination, password, creates);
    } catch (IOException | ToolFailure e) {
      store.close();
      throw e;
    }
  }

  String requireLocation() {
    if (location == null || location.isBlank()) {
      throw ToolFailure.usage("name a folder, or s3://BUCKET/PREFIX");
    }
    return location;
  }

  static ObjectStore store(String destination) throws IOException {
    try {
      return ObjectStores.open(destination);
    } catch (MalformedURLException e) {
      throw ToolFailure.usage(String.valueOf(e.getMessage()));
    } catch (UnsupportedOperationException e) {
      throw new ToolFailure(String.valueOf(e.getMessage()));
    }
  }
}
