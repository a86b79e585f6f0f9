package barnabas.broker;

import barnabas.auth.InitialUser;
import barnabas.auth.Scram;
import barnabas.auth.ScramCredential;
import barnabas.auth.Secret;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.AlterUsers;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the SCRAM users in a starting node's settings, if the cluster has never had a SCRAM
/// user. Owned by the quorum's loop.
///
/// Later starts only warn of differences: stored users may have been changed on purpose, and the
/// nodes' settings differ during a rolling restart.
///
/// If the users cannot be stored, the node starts anyway and retries at its next start: a cluster
/// in the middle of an upgrade needs this node to reach the feature level that supports them.
record InitialUsers(Ports world, NodeSettings settings, Metadata metadata) {
  private static final Logger LOG = LoggerFactory.getLogger(InitialUsers.class);
  private static final int TIMEOUT_MS = 60_000;
  private static final String WARN_UNLISTED = "initial.users.warn.unlisted";
  private static final int NAMES_MAX = 20;

  void store(Runnable done) {
    if (metadata.image().users().hasBegun() || settings.initialUsers().isEmpty()) {
      compare();
      done.run();
      return;
    }
    List<Supplier<AlterUsers.Change>> derivations = new ArrayList<>();
    for (InitialUser user : settings.initialUsers()) {
      byte[] salt = Scram.salt(world.randomness());
      derivations.add(() -> AlterUsers.Change.set(user.name(), user.credential(salt)));
    }
    world
        .work()
        .run(
            world.quorumLoop(),
            () -> derivations.stream().map(Supplier::get).toList(),
            changes -> submit(changes, done));
  }

  private void submit(List<AlterUsers.Change> changes, Runnable done) {
    metadata.submit(
        new AlterUsers(changes, Secret.random(world.randomness()), true),
        TIMEOUT_MS,
        answer -> {
          answer.users().forEach(InitialUsers::logOutcome);
          if (answer.users().isEmpty()) {
            // Another node has stored its initial users first.
            compare();
          }
          done.run();
        });
  }

  /// The start does not wait for the result.
  private void compare() {
    List<InitialUser> configured = settings.initialUsers();
    Users stored = metadata.image().users();
    boolean unlisted =
        Boolean.parseBoolean(settings.configs().broker(metadata.image(), WARN_UNLISTED).strip());
    if (stored.hasBegun() && (unlisted || !configured.isEmpty())) {
      world
          .work()
          .run(
              world.quorumLoop(),
              () -> differences(configured, stored, unlisted),
              lines -> lines.forEach(LOG::warn));
    }
  }

  /// A warning for each kind of difference. Derives keys: not for a loop.
  static List<String> differences(List<InitialUser> configured, Users stored, boolean unlisted) {
    SortedSet<String> others = new TreeSet<>(stored.names());
    SortedSet<String> missing = new TreeSet<>();
    SortedSet<String> changed = new TreeSet<>();
    for (InitialUser user : configured) {
      ScramCredential credential = stored.find(user.name(), user.scram());
      if (!others.contains(user.name())) {
        missing.add(user.name());
      } else if (credential == null || !user.matches(credential)) {
        changed.add(user.name());
      }
    }
    configured.forEach(user -> others.remove(user.name()));
    return Stream.of(
            warning(
                "these have another stored password, which is still valid", "password", changed),
            warning("these are not stored and can't authenticate by SCRAM", "add", missing),
            warning(
                "these are not listed, but are stored and can still authenticate",
                "remove",
                unlisted ? others : Set.of()))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> warning(String fault, String command, Set<String> users) {
    if (users.isEmpty()) {
      return Optional.empty();
    }
    List<String> names = users.stream().limit(NAMES_MAX).map(InitialUsers::argument).toList();
    return Optional.of(
        "the initial users differ from the cluster's SCRAM users and are not applied again; %s: %s%s. Unless that is intended, run: %s"
            .formatted(
                fault,
                String.join(", ", names),
                users.size() > NAMES_MAX ? " and " + (users.size() - NAMES_MAX) + " more" : "",
                names.stream()
                    .map(name -> name.startsWith("-") ? "-- " + name : name)
                    .map(name -> "barnabas users " + command + " " + name)
                    .collect(Collectors.joining("; "))));
  }

  /// A name that is safe in a log and in a shell.
  private static String argument(String name) {
    return name.matches("[\\w.@-]+")
        ? name
        : "'" + name.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?").replace("'", "'\\''") + "'";
  }

  private static void logOutcome(String user, Verdict verdict) {
    if (verdict.refused()) {
      LOG.warn("the initial user {} can't be created: {}", user, verdict.message());
    } else {
      LOG.info("the initial user {} was created, since the cluster had no users", user);
    }
  }
}
