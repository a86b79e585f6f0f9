package barnabas.tools.security;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.security.ClusterUsers;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.security.pki.KeyFiles;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ClientProperties;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists, adds and removes SCRAM users, and changes their passwords.
@Command(
    name = "users",
    addMethodSubcommands = false,
    description = "Shows and changes the users that authenticate with a password (SCRAM).",
    footer = {
      "  ./barnabas users list",
      "  ./barnabas users add alice --generate --write-config alice.properties"
    })
public record UsersCommand(Terminal terminal) {

  @Command(
      description = "Shows the users and their mechanisms.",
      footer = "  ./barnabas users list --json")
  void list(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json,
      @Parameters(paramLabel = "NAME", arity = "0..1", description = "Only this user.")
          @Nullable String user) {
    try (var admin = here.admin()) {
      var table = new Table("USER", "MECHANISM", "ITERATIONS");
      (user == null ? ClusterUsers.credentials(admin) : ClusterUsers.existing(admin, user))
          .forEach(one -> table.add(one.user(), one.scram().mechanism(), one.iterations()));
      table.print(terminal.out(), json, "there are no users");
    }
  }

  @Command(
      description = "Adds a user, for SCRAM-SHA-256 and SCRAM-SHA-512.",
      footer = {
        "  ./barnabas users add alice",
        "  ./barnabas users add billing --generate --write-config billing.properties"
      })
  void add(
      @Mixin ChangeOptions here,
      @Mixin NewPassword password,
      @Parameters(paramLabel = "NAME", description = "The user.") String user)
      throws IOException {
    ClusterUsers.requireValidName(user);
    password.check(here, user);
    try (var admin = here.admin()) {
      if (ClusterUsers.credentials(admin).stream().anyMatch(one -> one.user().equals(user))) {
        throw new ToolFailure(
            user + " already exists; './barnabas users password' changes a password");
      }
      assignPassword(admin, here.given(), user, password);
      printOutcome(password, here.dryRun, user, "added " + user);
    }
  }

  @Command(
      description = "Changes a user's password, for both mechanisms.",
      footer = "  ./barnabas users password alice --password-file /run/secrets/alice")
  void password(
      @Mixin ChangeOptions here,
      @Mixin NewPassword password,
      @Parameters(paramLabel = "NAME", description = "The user.") String user)
      throws IOException {
    password.check(here, user);
    try (var admin = here.admin()) {
      ClusterUsers.existing(admin, user);
      assignPassword(admin, here.given(), user, password);
      printOutcome(password, here.dryRun, user, "changed the password of " + user);
    }
  }

  @Command(
      description = "Removes a user with its ALLOW ACLs, and closes its connections.",
      footer = "  ./barnabas users remove alice")
  void remove(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "NAME", description = "The user.") String user,
      @Option(names = "--force", description = "Also if this command authenticates as that user.")
          boolean force,
      @Option(names = "--keep-acls", description = "Keep its ACLs for a later user of that name.")
          boolean keepsAcls) {
    try (var admin = here.admin()) {
      if (admin.authenticatesAs(user) && !force) {
        throw new ToolFailure(
            "you are " + user + ", and would lock yourself out; --force removes the user anyway");
      }
      int acls = ClusterUsers.remove(admin, user, keepsAcls).size();
      terminal.result("removed " + user, Map.of("user", user));
      if (acls > 0) {
        terminal.result("removed " + Counts.of(acls, "ACL"), Map.of("acls", acls));
      }
    }
  }

  /// The password is printed or saved before it is set: if the response is lost, it may be in use.
  private void assignPassword(
      BlockingAdmin admin, Map<String, String> own, String user, NewPassword options)
      throws IOException {
    if (admin.isDryRun()) {
      return;
    }
    Secret password = options.obtain(terminal, user);
    Path config = options.config;
    if (config == null) {
      if (options.generate) {
        print(password);
      }
      ClusterUsers.set(admin, user, password, options.iterations);
      return;
    }
    Scram scram = Objects.requireNonNullElse(admin.scram(), Scram.SHA_512);
    Path next = KeyFiles.writeSuccessor(config, ClientProperties.of(own, scram, user, password));
    try {
      ClusterUsers.set(admin, user, password, options.iterations);
    } catch (ToolFailure failure) {
      throw new ToolFailure(failure.getMessage() + "; the new password is left in " + next);
    }
    Files.move(next, config, ATOMIC_MOVE);
  }

  private void print(Secret password) {
    terminal.println(password.reveal());
    if (terminal.out().closed()) {
      throw new ToolFailure("standard output is closed; password not changed");
    }
  }

  /// Uses standard error if standard output carries a generated password.
  private void printOutcome(NewPassword options, boolean dryRun, String user, String outcome) {
    terminal.out().addResult(Map.of("user", user));
    (!dryRun && options.generate && options.config == null ? terminal.err() : terminal.out())
        .println(outcome);
  }
}
