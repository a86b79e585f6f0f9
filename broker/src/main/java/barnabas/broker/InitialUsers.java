package barnabas.broker;

import barnabas.auth.InitialUser;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.metadata.AlterUsers;
import barnabas.metadata.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a cluster that has never had a SCRAM user those of a starting node's settings. Owned by
/// the quorum's loop.
///
/// If they can't be stored, the node starts all the same, and its next start tries again: a cluster
/// in the middle of an upgrade needs it to reach the level at which they can.
final class InitialUsers {
  private static final Logger LOG = LoggerFactory.getLogger(InitialUsers.class);
  private static final int TIMEOUT_MS = 60_000;

  private final Node node;
  private final World world;

  InitialUsers(Node node) {
    this.node = node;
    this.world = node.world();
  }

  void store(Runnable done) {
    if (node.image().users().hasBegun()) {
      LOG.info("the initial users are ignored, since the cluster has had users before");
      done.run();
      return;
    }
    List<Supplier<AlterUsers.Change>> derivations = new ArrayList<>();
    for (InitialUser user : node.settings().initialUsers()) {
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
    node.metadata()
        .submit(
            new AlterUsers(changes, Secret.random(world.randomness()), true),
            TIMEOUT_MS,
            answer -> {
              answer.users().forEach(InitialUsers::tell);
              done.run();
            });
  }

  private static void tell(String user, Verdict verdict) {
    if (verdict.refused()) {
      LOG.warn("the initial user {} can't be created: {}", user, verdict.message());
    } else {
      LOG.info("the initial user {} is created, since the cluster has had none", user);
    }
  }
}
