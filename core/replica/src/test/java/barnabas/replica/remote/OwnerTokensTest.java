package barnabas.replica.remote;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.Ownership;
import barnabas.replica.schema.OwnerDetails;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OwnerTokensTest {
  private final SimObjectStore store = new SimObjectStore(new SimWorld(1));
  private final OwnerTokens tokens = OwnerTokens.of(Ownership.Store.TIERS, "c", "origin");

  /// A bucket with versioning keeps a marker for each of these names, and a listing skips them all.
  @Test
  void noListedFolderHasHadManyNamesAfterADayOfRenewals() throws IOException {
    Map<String, Set<String>> names = new TreeMap<>();
    store.onChange(
        name ->
            names.computeIfAbsent(name.replaceFirst("[^/]*$", ""), _ -> new TreeSet<>()).add(name));

    Ownership claim = Ownership.NONE;
    for (int i = 0; i < 17_280; i++) {
      claim = renewed(claim);
      assertThat(store.objects()).hasSizeLessThanOrEqualTo(4);
    }

    assertThat(names.values()).allSatisfy(each -> assertThat(each).hasSizeLessThanOrEqualTo(256));
  }

  @Test
  void aCopyOfAnyAgeFindsTheOwnersTokens() throws IOException {
    for (int age : new int[] {1, 2, 255, 256, 257, 1_000}) {
      store.objects().clear();
      Ownership copy = renewed(Ownership.NONE);
      Ownership owner = copy;
      for (int i = 0; i < age; i++) {
        owner = renewed(owner);
      }

      var seen = tokens.renew(store, copy.attempting("origin", 2), 2, OwnerDetails.DEFAULT);

      assertThat(seen.tokens()).contains(owner.token()).doesNotContain(copy.next(2));
      assertThat(renewed(owner).token().isAfter(owner.token())).isTrue();
    }
  }

  /// As a bucket with a retention policy or an object lock does.
  @Test
  void renewalsGoOnAtTheSameCostWhileDeletionsAreRefused() throws IOException {
    store.denyDeletions(true);
    Ownership copy = renewed(Ownership.NONE);
    Ownership owner = copy;
    for (int i = 0; i < 1_100; i++) {
      owner = renewed(owner);
    }
    long lists = store.count(SimObjectStore.Request.LIST);
    owner = renewed(owner);
    assertThat(store.count(SimObjectStore.Request.LIST) - lists).isBetween(1L, 3L);

    var seen = tokens.renew(store, copy.attempting("origin", 2), 2, OwnerDetails.DEFAULT);
    assertThat(seen.tokens()).contains(owner.token());

    store.denyDeletions(false);
    for (int i = 0; i < 10; i++) {
      owner = renewed(owner);
    }
    assertThat(store.objects()).hasSizeLessThanOrEqualTo(4);
  }

  private Ownership renewed(Ownership claim) throws IOException {
    Ownership announced = claim.attempting("origin", 1);
    assertThat(tokens.renew(store, announced, 1, OwnerDetails.DEFAULT).tokens())
        .contains(announced.next(1));
    return announced.confirmed(1, 1, 2, 0);
  }
}
