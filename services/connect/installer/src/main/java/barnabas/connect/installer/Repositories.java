package barnabas.connect.installer;

import static org.eclipse.aether.repository.RepositoryPolicy.CHECKSUM_POLICY_FAIL;
import static org.eclipse.aether.repository.RepositoryPolicy.CHECKSUM_POLICY_WARN;
import static org.eclipse.aether.repository.RepositoryPolicy.UPDATE_POLICY_ALWAYS;
import static org.eclipse.aether.repository.RepositoryPolicy.UPDATE_POLICY_NEVER;

import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import barnabas.process.Causes;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.maven.model.interpolation.ModelInterpolator;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession.CloseableSession;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.graph.DependencyNode;
import org.eclipse.aether.graph.Exclusion;
import org.eclipse.aether.repository.LocalRepository;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.supplier.RepositorySystemSupplier;
import org.eclipse.aether.supplier.SessionBuilderSupplier;
import org.eclipse.aether.transfer.ArtifactNotFoundException;
import org.eclipse.aether.transfer.ArtifactTransferException;
import org.eclipse.aether.util.repository.AuthenticationBuilder;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;
import org.jspecify.annotations.Nullable;

/// Resolves and downloads jars from the Maven repositories that the operator has configured, and
/// from no others. Owned by the installer's main thread. Maven's resolver starts only when
/// something is missing.
final class Repositories implements AutoCloseable {
  private static final String CENTRAL = "central";
  private static final int DOWNLOADS_MAX = 16;
  private static final int CONNECT_MS_MAX = 10_000;
  private static final int SILENCE_MS_MAX = 60_000;

  private final List<String> addresses;
  private final Path cache;
  private final ConnectJars connect;
  private @Nullable Resolver started;

  private record Resolver(
      RepositorySystem system, CloseableSession session, List<RemoteRepository> remotes) {}

  /// @param addresses each is `central`, a URL or a folder
  /// @param cache the local repository for downloaded jars
  Repositories(List<String> addresses, Path cache, ConnectJars connect) {
    this.addresses = addresses;
    this.cache = cache;
    this.connect = connect;
  }

  /// The plugin's own jar, and then all that it needs at run time and Connect lacks.
  List<Coordinates> resolve(Plugin plugin) throws NotInstalled {
    Resolver resolver = resolver();
    List<Exclusion> exclusions =
        Stream.concat(plugin.without().stream(), connect.exclusions().stream())
            .map(name -> name.split(":", 2))
            .map(name -> new Exclusion(name[0], name[1], "*", "*"))
            .toList();
    List<Dependency> named =
        Stream.concat(Stream.of(plugin.main()), plugin.with().stream())
            .distinct()
            .map(jar -> new Dependency(artifact(jar), "runtime", false, exclusions))
            .toList();
    var request = new CollectRequest(named, named, resolver.remotes());
    Set<Coordinates> jars = new LinkedHashSet<>();
    try {
      DependencyNode root =
          resolver.system().collectDependencies(resolver.session(), request).getRoot();
      // Not as they were named: a POM may say that its jar has moved.
      root.getChildren().forEach(node -> jars.add(coordinates(node.getArtifact())));
      addBelow(root, jars);
    } catch (RepositoryException e) {
      throw refusal(e, plugin.main());
    }
    return List.copyOf(jars);
  }

  /// The files of these jars, in their order. The first is the plugin's own.
  List<Path> fetch(List<Coordinates> jars) throws NotInstalled {
    Resolver resolver = resolver();
    List<ArtifactRequest> requests =
        jars.stream()
            .map(jar -> new ArtifactRequest(artifact(jar), resolver.remotes(), "runtime"))
            .toList();
    try {
      return resolver.system().resolveArtifacts(resolver.session(), requests).stream()
          .map(ArtifactResult::getArtifact)
          .map(Artifact::getPath)
          .toList();
    } catch (RepositoryException e) {
      throw refusal(e, jars.getFirst());
    }
  }

  @Override
  public void close() {
    if (started != null) {
      started.session().close();
      started.system().shutdown();
    }
  }

  private void addBelow(DependencyNode parent, Set<Coordinates> jars) {
    for (DependencyNode node : parent.getChildren()) {
      Artifact found = node.getArtifact();
      Coordinates jar = coordinates(found);
      if (found.getExtension().equals("jar")
          && List.of("compile", "runtime").contains(node.getDependency().getScope())
          && !connect.has(jar)) {
        jars.add(jar);
      }
      addBelow(node, jars);
    }
  }

  /// The resolver takes a folder that it may not enter for one that lacks the artifact.
  private void requireReadable(Artifact lacking) throws NotInstalled {
    for (RemoteRepository remote : resolver().remotes()) {
      if (remote.getUrl().startsWith("file:")) {
        Path folder =
            Path.of(
                remote.getUrl().replaceFirst("^file:", ""),
                lacking.getGroupId().replace('.', '/'),
                lacking.getArtifactId(),
                lacking.getVersion());
        for (Path each = folder; each != null; each = each.getParent()) {
          if (Files.isDirectory(each) && !Files.isExecutable(each)) {
            throw new NotInstalled(
                "connect.repositories: the broker's user lacks the permission to read " + each);
          }
        }
      }
    }
  }

  private NotInstalled refusal(RepositoryException failure, Coordinates main) throws NotInstalled {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ArtifactNotFoundException missing) {
        Artifact lacking = missing.getArtifact();
        requireReadable(lacking);
        String name = lacking.getGroupId() + ":" + lacking.getArtifactId();
        return new NotInstalled(
            "%s:%s is in none of the repositories (%s)%s"
                .formatted(
                    name,
                    lacking.getVersion(),
                    resolver().remotes().stream()
                        .map(RemoteRepository::getUrl)
                        .collect(Collectors.joining(", ")),
                    name.equals(main.name())
                        ? "; check its spelling, or add its repository to connect.repositories"
                        : "; add its repository to connect.repositories, name another version by"
                            + " --with, or leave it out by --without"));
      }
      if (cause instanceof ArtifactTransferException transfer
          && transfer.getRepository() != null
          && transfer.getCause() != null) {
        return new NotInstalled(
            "%s can't be fetched from %s: %s; check the network, a proxy and connect.repositories"
                .formatted(
                    transfer.getArtifact(),
                    transfer.getRepository().getUrl(),
                    Causes.of(transfer.getCause())));
      }
    }
    return new NotInstalled(Causes.of(failure));
  }

  private Resolver resolver() throws NotInstalled {
    if (started == null) {
      List<RemoteRepository> remotes = new ArrayList<>();
      for (String address : addresses) {
        remotes.add(remote("repository-" + (remotes.size() + 1), address));
      }
      RepositorySystem system = new RepositorySystemSupplier().get();
      started = new Resolver(system, session(system), remotes);
    }
    return started;
  }

  private CloseableSession session(RepositorySystem system) {
    return new SessionBuilderSupplier(system)
        .get()
        .withLocalRepositories(new LocalRepository(cache, "simple"))
        .setSystemProperties(System.getProperties())
        .setIgnoreArtifactDescriptorRepositories(true)
        // A POM that is missing must not pass for one without dependencies.
        .setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false))
        .setConfigProperty("aether.remoteRepositoryFilter.prefixes", false)
        .setConfigProperty("aether.dependencyCollector.bf.threads", DOWNLOADS_MAX)
        .setConfigProperty("aether.connector.basic.downstreamThreads", DOWNLOADS_MAX)
        .setConfigProperty("aether.transport.apache.useSystemProperties", true)
        .setConfigProperty("aether.transport.http.connectTimeout", CONNECT_MS_MAX)
        .setConfigProperty("aether.transport.http.requestTimeout", SILENCE_MS_MAX)
        .build();
  }

  private static RemoteRepository remote(String id, String address) throws NotInstalled {
    URI uri = uri(address);
    boolean folder = "file".equals(uri.getScheme());
    if (folder && !Files.isDirectory(Path.of(uri))) {
      throw new NotInstalled("connect.repositories: " + Path.of(uri) + " is not a folder");
    }
    String login = uri.getUserInfo();
    String url = uri.toString();
    var remote =
        new RemoteRepository.Builder(
            id, "default", login == null ? url : url.replace(uri.getRawUserInfo() + "@", ""));
    if (login != null) {
      String[] parts = login.split(":", 2);
      remote.setAuthentication(
          new AuthenticationBuilder()
              .addUsername(parts[0])
              .addPassword(parts.length > 1 ? parts[1] : "")
              .build());
    }
    // A folder that was filled by hand has no files with checksums.
    String checksums = folder ? CHECKSUM_POLICY_WARN : CHECKSUM_POLICY_FAIL;
    return remote
        .setReleasePolicy(
            new RepositoryPolicy(true, UPDATE_POLICY_NEVER, UPDATE_POLICY_ALWAYS, checksums))
        .setSnapshotPolicy(
            new RepositoryPolicy(false, UPDATE_POLICY_NEVER, UPDATE_POLICY_NEVER, checksums))
        .build();
  }

  private static URI uri(String address) throws NotInstalled {
    if (address.equalsIgnoreCase(CENTRAL)) {
      return URI.create(ModelInterpolator.DEFAULT_MAVEN_REPO_CENTRAL_URL);
    }
    if (!address.matches("(?i)(https?|file):.*")) {
      return Path.of(address).toAbsolutePath().toUri();
    }
    try {
      return new URI(address).parseServerAuthority();
    } catch (URISyntaxException e) {
      // Its message would repeat the password.
      throw new NotInstalled("connect.repositories has a malformed URL: " + e.getReason());
    }
  }

  /// Parsed for validation, because a POM is untrusted input and these values become file names.
  private static Coordinates coordinates(Artifact found) {
    String text = found.getGroupId() + ":" + found.getArtifactId() + ":" + found.getBaseVersion();
    return Coordinates.parse(
        text + (found.getClassifier().isEmpty() ? "" : ":") + found.getClassifier());
  }

  private static Artifact artifact(Coordinates jar) {
    return new DefaultArtifact(jar.group(), jar.artifact(), jar.classifier(), "jar", jar.version());
  }
}
