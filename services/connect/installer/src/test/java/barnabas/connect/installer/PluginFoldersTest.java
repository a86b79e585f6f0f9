package barnabas.connect.installer;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginFoldersTest {
  @TempDir Path repository;
  @TempDir Path directory;
  @TempDir Path runtime;

  @BeforeEach
  void publish() throws Exception {
    for (String jar :
        List.of("org.apache.kafka.connect-api-4.3.2", "json.core-2.21.7", "web.util-12.0.39")) {
      Files.createFile(runtime.resolve(jar + ".jar"));
    }
    publish(repository, "db:driver:1.0", "");
    publish(repository, "db:driver:2.0", "");
    publish(repository, "json:core:2.19.0", "");
    publish(repository, "web:util:9.4", "");
    publish(
        repository,
        "my:sink:1.0",
        dependencies(
            "db:driver:1.0 runtime",
            "json:core:2.19.0 compile",
            "web:util:9.4 compile",
            "org.apache.kafka:connect-api:3.9.0 compile",
            "absent:tests:1 test",
            "absent:container:1 provided"));
  }

  @Test
  void aPluginGetsItsLibrariesLessThoseOfConnect() throws Exception {
    Path folder = install("my:sink:1.0").folder();

    assertThat(jars(folder))
        .containsExactly("db.driver-1.0.jar", "my.sink-1.0.jar", "web.util-9.4.jar");
    assertThat(Files.readString(directory.resolve("plugins.lock")))
        .containsPattern("\\[my:sink:1.0]\n\\p{XDigit}{64}  my:sink:1.0\n");
  }

  @Test
  void librariesCanBeReplacedAndLeftOut() throws Exception {
    Path folder = install("my:sink:1.0 +db:driver:2.0 -web:*").folder();

    assertThat(jars(folder)).containsExactly("db.driver-2.0.jar", "my.sink-1.0.jar");
  }

  /// As `mysql:mysql-connector-java` has moved: only a POM is left at the old name.
  @Test
  void aJarThatHasMovedIsFollowed() throws Exception {
    String moved = "<relocation>" + xml("db:driver:2.0") + "</relocation>";
    publish(
        repository,
        "old:driver:2.0",
        "<distributionManagement>" + moved + "</distributionManagement>");
    Files.delete(repository.resolve("old/driver/2.0/driver-2.0.jar"));

    assertThat(jars(install("old:driver:2.0").folder())).containsExactly("db.driver-2.0.jar");
    assertThat(jars(install("my:sink:1.0 +old:driver:2.0").folder()))
        .containsExactly("db.driver-2.0.jar", "my.sink-1.0.jar", "web.util-9.4.jar");
  }

  /// The cache lacks the lists of versions under the name that a repository has them by.
  @Test
  void theCacheAndTheLockFileServeAPluginWithARangeOfVersions(@TempDir Path other)
      throws Exception {
    publish(repository, "my:source:1", dependencies("db:driver:[1.0,2.0) compile"));
    Files.writeString(
        repository.resolve("db/driver/maven-metadata.xml"),
        "<metadata><versioning><versions><version>1.0</version></versions></versioning>"
            + "</metadata>");
    String checksum = install("my:source:1").checksum();
    Path cache = directory.resolve("repository");
    Files.copy(directory.resolve("plugins.lock"), other.resolve("plugins.lock"));
    directory = other;

    assertThat(install("my:source:1", cache.toString()).checksum()).isEqualTo(checksum);
  }

  @Test
  void whatIsInstalledNeedsNoRepository() throws Exception {
    PluginFolders.Installed first = install("my:sink:1.0");

    assertThat(install("my:sink:1.0", "/there/is/none")).isEqualTo(first);
  }

  @Test
  void theCacheIsARepositoryForAnotherMachine(@TempDir Path other) throws Exception {
    String checksum = install("my:sink:1.0").checksum();
    Path cache = directory.resolve("repository");
    directory = other;

    assertThat(install("my:sink:1.0", cache.toString()).checksum()).isEqualTo(checksum);
  }

  @Test
  void damagedAndStrayJarsAreReplaced() throws Exception {
    Path folder = install("my:sink:1.0").folder();
    Path jar = folder.resolve("jars/db.driver-1.0.jar");
    byte[] right = Files.readAllBytes(jar);
    Files.writeString(jar, "damaged");
    Files.writeString(directory.resolve("repository/db/driver/1.0/driver-1.0.jar"), "damaged");
    install("my:sink:1.0");
    Files.createFile(folder.resolve("jars/stray.jar"));

    install("my:sink:1.0");

    assertThat(jar).hasBinaryContent(right);
    assertThat(jars(folder)).hasSize(3);
  }

  @Test
  void aJarThatDiffersFromItsPinIsRefused(@TempDir Path other) throws Exception {
    install("my:sink:1.0");
    String lock = Files.readString(directory.resolve("plugins.lock"));
    directory = other;
    Files.writeString(other.resolve("plugins.lock"), lock.replace("\n", "\r\n"), UTF_16);
    publish(repository, "db:driver:1.0", "<name>changed</name>");

    assertThatThrownBy(() -> install("my:sink:1.0"))
        .hasMessageMatching(
            "db:driver:1.0 has the SHA-256 \\w{64}, but .*plugins.lock pins \\w{64}");
  }

  @Test
  void aRepositoryThatOnlyAPomNamesIsNotAsked(@TempDir Path strangers) throws Exception {
    publish(strangers, "far:away:1", "");
    publish(
        repository,
        "my:source:1",
        dependencies("far:away:1 compile")
            + "<repositories><repository><id>x</id><url>%s</url></repository></repositories>"
                .formatted(strangers.toUri()));

    assertThatThrownBy(() -> install("my:source:1"))
        .hasMessageStartingWith("far:away:1 is in none of the repositories")
        .hasMessageContaining("--without");
  }

  @Test
  void aRepositoryMayNeedALoginWhichNoMessageShows() throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server
        .createContext("/", SimpleFileServer.createFileHandler(repository))
        .setAuthenticator(
            new BasicAuthenticator("maven") {
              @Override
              public boolean checkCredentials(String user, String password) {
                return user.equals("me") && password.equals("pen@cil");
              }
            });
    server.start();
    String url = "http://me:pen%40cil@127.0.0.1:" + server.getAddress().getPort();
    try {
      assertThat(jars(install("my:sink:1.0", url).folder())).hasSize(3);
      assertThatThrownBy(() -> install("my:snk:1.0", url))
          .hasMessageContaining("check its spelling")
          .hasMessageNotContaining("cil");
      assertThatThrownBy(() -> install("my:other:1.0", url.replace("pen", "sten")))
          .hasMessageContainingAll("can't be fetched from http://127.0.0.1:", "401")
          .hasMessageNotContaining("cil");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aRepositoryThatIsOutOfReachIsNamedWithTheReason() throws Exception {
    try (var deaf = new Socket()) {
      deaf.bind(new InetSocketAddress("127.0.0.1", 0));
      String url = "http://127.0.0.1:" + deaf.getLocalPort();

      assertThatThrownBy(() -> install("my:sink:1.0", url))
          .hasMessageContainingAll("from " + url, "Connection refused", "connect.repositories");
    }
  }

  @Test
  void foldersThatNobodyUsesAreRemoved() throws Exception {
    Path old = install("db:driver:1.0").folder();
    Path used = install("db:driver:2.0").folder();

    try (Repositories repositories = repositories(repository.toString())) {
      new PluginFolders(directory, repositories).removeAllBut(Set.of(used));
    }

    assertThat(old).doesNotExist();
    assertThat(used).exists();
  }

  private PluginFolders.Installed install(String plugin) throws IOException, NotInstalled {
    return install(plugin, repository.toString());
  }

  private PluginFolders.Installed install(String plugin, String from)
      throws IOException, NotInstalled {
    try (Repositories repositories = repositories(from)) {
      return new PluginFolders(directory, repositories).install(Plugin.parse(plugin));
    }
  }

  private Repositories repositories(String address) throws IOException {
    return new Repositories(
        List.of(address), directory.resolve("repository"), ConnectJars.in(runtime));
  }

  private static List<String> jars(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("jars"))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  /// @param all as `group:artifact:version scope`
  private static String dependencies(String... all) {
    var xml = new StringBuilder("<dependencies>");
    for (String one : all) {
      String[] words = one.split(" ");
      xml.append("<dependency>%s<scope>%s</scope></dependency>".formatted(xml(words[0]), words[1]));
    }
    return xml + "</dependencies>";
  }

  private static String xml(String coordinates) {
    return "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
        .formatted((Object[]) coordinates.split(":"));
  }

  private static void publish(Path root, String coordinates, String more)
      throws IOException, NoSuchAlgorithmException {
    Coordinates jar = Coordinates.parse(coordinates);
    Path folder = Files.createDirectories(root.resolve(jar.group(), jar.artifact(), jar.version()));
    String name = jar.artifact() + "-" + jar.version();
    String pom =
        "<project><modelVersion>4.0.0</modelVersion>" + xml(coordinates) + more + "</project>";
    Files.writeString(folder.resolve(name + ".pom"), pom);
    try (var zip = new ZipOutputStream(Files.newOutputStream(folder.resolve(name + ".jar")))) {
      zip.putNextEntry(new ZipEntry(Integer.toString(pom.hashCode())));
    }
    for (String file : List.of(name + ".pom", name + ".jar")) {
      byte[] sum =
          MessageDigest.getInstance("SHA-1").digest(Files.readAllBytes(folder.resolve(file)));
      Files.writeString(folder.resolve(file + ".sha1"), HexFormat.of().formatHex(sum));
    }
  }
}
