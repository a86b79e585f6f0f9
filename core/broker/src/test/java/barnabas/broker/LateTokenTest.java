package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.Ownership;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store may apply a request long after its sender has stopped.
class LateTokenTest {
  private final Sites sites = new Sites(1, new TreeMap<>(TieredTopic.SETTINGS));

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRecoveredClusterGivesWayOnlyToMoreTokensThanAStoppedOwnerHasUnderWay(int tokens) {
    Site site = sites.add("c", 3).start();
    site.awaitOwner();
    Ownership.Token last = site.claim().token();
    site.stop();
    String name =
        sites.store.objects().keySet().stream()
            .filter(each -> each.endsWith(nameOf(last, 0)))
            .findFirst()
            .orElseThrow();
    byte[] content = sites.store.objects().get(name);

    site.quorum.recover(1, 2, 3);
    site.nodes.start(1);
    long requests = site.nodes.store.renewalRequests();
    site.await("the first listing", () -> site.nodes.store.renewalRequests() > requests);
    for (int i = 1; i <= tokens; i++) {
      site.runFor(3_000);
      sites.store.objects().put(name.replace(nameOf(last, 0), nameOf(last, i)), content);
    }

    site.await("a verdict", () -> site.claim().isRefused() || site.claim().token().wasStored());

    assertThat(site.claim().isRefused()).isEqualTo(tokens == 2);
  }

  private static String nameOf(Ownership.Token token, int later) {
    return "%016x-%08x.owner".formatted(token.number() + later, token.nonce());
  }
}
