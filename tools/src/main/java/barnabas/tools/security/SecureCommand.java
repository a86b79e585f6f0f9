package barnabas.tools.security;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.IpAddress;
import barnabas.metadata.acl.Subjects;
import barnabas.process.text.LauncherName;
import barnabas.security.pki.AuthorityFolder;
import barnabas.security.pki.CertificateRequest;
import barnabas.security.pki.Identity;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.MarksOutput;
import barnabas.tools.connection.PropertiesFile;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/// Sets up a broker with TLS, SASL and ACLs for network use, and manages its certificates.
@Command(
    name = "secure",
    addMethodSubcommands = false,
    description = {
      "Runs a broker with TLS, SASL and ACLs that other machines can reach.",
      "The first time it makes a certificate authority, a certificate, an administrator and the"
          + " settings. It prints what clients need."
    },
    footer = {
      "  ./barnabas secure",
      "  ./barnabas secure --host kafka.example.org --dir /srv/barnabas --no-start",
      "  ./barnabas secure renew"
    })
public final class SecureCommand implements Callable<Integer> {

  /// Names the pipe that passes the settings file to the launcher. The launcher starts the broker,
  /// whose JVM needs different options from this one.
  private static final String START_PROPERTY = "barnabas.start.file";

  private static final Duration RENEWAL = Duration.ofDays(30);

  private final Terminal terminal;

  @Option(
      names = "--dir",
      paramLabel = "FOLDER",
      scope = ScopeType.INHERIT,
      description = "The directory for keys and settings (default: barnabas-secure).")
  Path folder = Path.of("barnabas-secure");

  @Option(
      names = "--days",
      converter = Units.Days.class,
      paramLabel = "N",
      scope = ScopeType.INHERIT,
      description = "How long new certificates last (default: 730; for renew, as before).")
  @Nullable Integer days;

  @Mixin BrokerOptions place = new BrokerOptions();

  @Option(names = "--no-start", description = "Only write the files.")
  boolean noStart;

  public SecureCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var setup = new SecureSetup(authority());
    if (setup.isComplete()) {
      keep(setup);
    } else {
      List<String> names = place.names();
      boolean fresh = !Files.exists(setup.authority().trustFile());
      setup.create(
          request(AuthorityFolder.NODE_NAME, names), place.settings(names.getFirst(), folder));
      print(
          (fresh ? "Made an authority, the user admin," : "Kept the authority. Made settings")
              + " and a certificate for "
              + String.join(", ", names)
              + ".");
    }
    print(
        new ClientSnippets(setup, SecureSetup.address(PropertiesFile.read(setup.serverFile())))
            .all());
    String toLauncher = System.getProperty(START_PROPERTY);
    // If a wrapper of java has closed the launcher's pipe, its number is now a file of the JVM's.
    if (noStart || toLauncher == null || Files.isRegularFile(Path.of(toLauncher))) {
      print("To run it: ./barnabas start " + ClientSnippets.word(setup.serverFile()));
    } else {
      Files.writeString(Path.of(toLauncher), setup.serverFile().toString());
    }
    return 0;
  }

  @Command(
      description =
          "Issues a key and certificate for a node. Makes the authority if there is none.",
      footer = "  ./barnabas secure node node2 --host host2.example.org,10.0.0.2")
  void node(
      @Parameters(paramLabel = "NAME", description = "The name of its key file.") String name,
      @Option(
              names = "--host",
              paramLabel = "HOST",
              split = ",",
              required = true,
              description = "All names and addresses by which it is reached.")
          List<String> hosts,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @MarksOutput @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
          boolean dryRun)
      throws IOException {
    AuthorityFolder authority = authority();
    Path file = valid(() -> authority.nodeFile(name));
    CertificateRequest request = request(AuthorityFolder.NODE_NAME, hosts);
    if (dryRun) {
      showPlanned(List.of(file), json);
      return;
    }
    if (!Files.exists(authority.trustFile())) {
      new SecureSetup(authority).createFolder();
      authority.establish();
      terminal.message("secure: made a new authority, " + authority.trustFile());
    }
    issue(issuer(), file, request, json);
  }

  @Command(
      description =
          "Issues a key and certificate for a client, for listeners with ssl.client.auth.",
      footer = "  ./barnabas secure client billing --days 90")
  void client(
      @Parameters(paramLabel = "NAME", description = "Its principal is User:CN=NAME.") String name,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @MarksOutput @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
          boolean dryRun)
      throws IOException {
    Path file = valid(() -> authority().clientFile(name));
    AuthorityFolder authority = issuer();
    CertificateRequest request = request(name, List.of());
    if (dryRun) {
      showPlanned(List.of(file), json);
      return;
    }
    issue(authority, file, request, json);
  }

  @Command(
      description =
          "Replaces the keys and certificates of all nodes and clients. Brokers need no restart.",
      footer = "  ./barnabas secure renew")
  void renew(
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @MarksOutput @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
          boolean dryRun)
      throws IOException {
    AuthorityFolder authority = issuer();
    if (dryRun) {
      showPlanned(authority.issued(), json);
      return;
    }
    for (Path file : authority.issued()) {
      authority.renew(file, days);
    }
    list(json);
  }

  @Command(
      description = "Shows the certificates of nodes and clients, and when they expire.",
      footer = "  ./barnabas secure list --json")
  void list(@Option(names = "--json", description = "As a JSON list.") boolean json)
      throws IOException {
    show(authority().issued(), json);
  }

  /// A later run changes only a certificate that lacks a host or is about to expire.
  private void keep(SecureSetup setup) throws IOException {
    Map<String, String> settings = PropertiesFile.read(setup.serverFile());
    Path file = setup.authority().nodeFile(SecureSetup.NODE);
    if (!file.toString().equals(settings.get("ssl.keystore.location"))) {
      throw new ToolFailure(
          setup.serverFile()
              + " exists and does not use "
              + file
              + "; if the folder was moved, delete server.properties and give all options again;"
              + " else run it with './barnabas start', or give another --dir");
    }
    String key = place.contradicted(settings);
    if (key != null) {
      throw new ToolFailure(
          "%s has %s=%s; change it there, or delete that file and give all options again"
              .formatted(setup.serverFile(), key, settings.getOrDefault(key, "")));
    }
    Identity own = Identity.read(file);
    var hosts = new LinkedHashSet<>(own.hosts());
    place.hosts.forEach(
        host -> hosts.add(Objects.requireNonNullElse(IpAddress.canonical(host), host)));
    // With a certificate that can't be renewed here the broker still starts, and warns itself.
    boolean due =
        own.expires().isBefore(Instant.now().plus(RENEWAL))
            && Files.exists(setup.authority().keyFile())
            && setup.authority().hasIssued(own);
    if (due || !own.hosts().containsAll(hosts)) {
      List<String> checked = request(AuthorityFolder.NODE_NAME, List.copyOf(hosts)).hosts();
      issuer().renew(file, days, checked);
      print("Renewed the certificate for " + String.join(", ", hosts) + ".");
    }
  }

  private void issue(AuthorityFolder authority, Path file, CertificateRequest request, boolean json)
      throws IOException {
    boolean existed = Files.exists(file);
    authority.issue(file, request);
    if (existed) {
      terminal.message(
          "secure: replaced %s; copies of its earlier certificate stay valid until they expire"
              .formatted(file));
    }
    show(List.of(file), json);
  }

  private void showPlanned(Collection<Path> files, boolean json) {
    var table = new Table("FILE");
    files.forEach(file -> table.add(file));
    table.print(terminal.out(), json);
  }

  private void show(Collection<Path> files, boolean json) throws IOException {
    var table = new Table("FILE", "PRINCIPAL", "HOSTS", "EXPIRES");
    for (Path file : files) {
      Identity one = Identity.read(file);
      table.add(file, Subjects.USER + one.subject(), one.hosts(), one.expires());
    }
    table.print(terminal.out(), json, "no certificates in " + folder);
  }

  private AuthorityFolder authority() {
    if (days != null && (days < 1 || days > CertificateRequest.DAYS_MAX)) {
      throw ToolFailure.usage("--days: give 1 to " + CertificateRequest.DAYS_MAX);
    }
    return new AuthorityFolder(folder.toAbsolutePath().normalize());
  }

  /// The certificate authority, whose key must be readable.
  private AuthorityFolder issuer() {
    AuthorityFolder authority = authority();
    if (!Files.isReadable(authority.keyFile())) {
      throw new ToolFailure(
          "the authority's key " + authority.keyFile() + " can't be read; --dir names its folder");
    }
    return authority;
  }

  private CertificateRequest request(String name, List<String> hosts) {
    return valid(
        () ->
            CertificateRequest.of("CN=" + name, hosts.toArray(String[]::new))
                .withDays(days == null ? CertificateRequest.DAYS_DEFAULT : days));
  }

  private void print(String text) {
    (LauncherName.in(text) + "\n").lines().forEach(terminal::println);
  }

  private static <T> T valid(Supplier<T> ofArguments) {
    try {
      return ofArguments.get();
    } catch (IllegalArgumentException e) {
      throw ToolFailure.usage(String.valueOf(e.getMessage()));
    }
  }
}
