package barnabas.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.ProxiedBroker;
import barnabas.tools.TwoClusters;
import barnabas.tools.connection.ConnectionOptions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// `import` from sources with unusual offsets, settings and APIs.
class ImportSourcesTest extends TwoClusters {
  private static final int DESCRIBE_CONFIGS = 32;
  private static final int DESCRIBE_LOG_DIRS = 35;

  @Test
  void anOffsetBeyondTheEndIsLoweredWithANoteAndIsNoDifference() {
    produce("orders", "a:1\nb:2\n");
    var offsets = Map.of(new TopicPartition("orders", 0), CommittedOffset.of(9000));
    try (var admin = ConnectionOptions.ofSource(source.address, null).admin()) {
      admin.<String>change((one, reply) -> one.groups().commit("readers", offsets, reply));
    }

    for (String step : new String[] {"--dry-run", "--once", "--verify", "finish --quiet-time 0s"}) {
      assertThat(report(target, step, source.address))
          .contains("group readers", "9000 in orders-0");
    }
    target.input("3\n", "produce", "orders").done();
    assertThat(run(target, "consume orders -g readers").done()).containsExactly("3");
  }

  @Test
  void lessAccessToResourcesWithoutAnAclIsNotedAndMoreIsRefused() throws Exception {
    try (Broker open = withHiddenTopic();
        var plain = new Broker(folder.resolve("plain"))) {
      assertThat(report(target, "--dry-run --exclude secret", open.address))
          .contains("has true, so clients will lose");
      assertThat(report(target, "--once --exclude secret", open.address)).contains("will lose");
      assertThat(report(target, "--dry-run", plain.address)).contains("has no authorizer");
      assertThat(run(open, "import --dry-run --from " + source.address).err())
          .contains("everyone could read", "--without-acls");
      assertThat(report(open, "--dry-run --without-acls", source.address)).contains("will gain");
      assertThat(report(target, "--dry-run", source.address))
          .doesNotContain("allow.everyone", "can't check");
      assertThat(report(plain, "--dry-run", source.address)).doesNotContain("allow.everyone");
    }
  }

  @Test
  void aListOfGroupsThatCanNotBeCheckedIsNoted() throws Exception {
    try (Broker open = withHiddenTopic()) {
      String before = report(target, "--dry-run --exclude secret", open.address);

      run(open, "acls add --user alice --role viewer --topic __consumer_offsets").done();

      assertThat(before).doesNotContain("__consumer_offsets");
      for (String step :
          new String[] {"--dry-run", "--once", "finish --quiet-time 0s --allow-incomplete"}) {
        assertThat(report(target, step + " --exclude secret", open.address))
            .contains("may not describe __consumer_offsets");
      }
    }
  }

  @Test
  void aSourceThatDescribesNeitherConfigsNorDirectoriesIsCopiedWithoutRetention() throws Exception {
    try (var limited =
        new ProxiedBroker(folder.resolve("limited"), Set.of(DESCRIBE_CONFIGS, DESCRIBE_LOG_DIRS))) {
      limited.broker.input("1\n", "produce", "orders").done();

      for (String step : new String[] {"--dry-run", "--once"}) {
        assertThat(report(target, step, limited.address()))
            .contains(
                "not copied: topic configs",
                "can't check whether ACLs hide",
                "does not tell its value");
      }
      report(target, "--verify", limited.address());
      report(target, "finish --quiet-time 0s", limited.address());
    }

    assertThat(run(target, "consume orders").done()).containsExactly("1");
    assertThat(run(target, "configs describe --topic orders").out())
        .containsPattern("retention.ms +-1");
  }

  @Test
  void aFailedReadOfKafkasRemoteStorageIsRetried() throws Exception {
    try (var limited = new ProxiedBroker(folder.resolve("limited"), Set.of())) {
      limited.broker.input("1\n", "produce", "orders").done();

      for (String step : new String[] {"--once", "--verify"}) {
        limited.failsFetch.set(true);
        report(target, step, limited.address());
        assertThat(limited.failsFetch).isFalse();
      }
    }

    assertThat(run(target, "consume orders").done()).containsExactly("1");
  }

  private static String report(Broker into, String step, String from) {
    CommandResult result = run(into, "import " + step + " --from " + from);
    result.done();
    return result.err();
  }
}
