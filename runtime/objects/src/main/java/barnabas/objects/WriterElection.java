package barnabas.objects;

import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/// [ObjectStore#putIfAbsent] for a store without conditional writes. The writers agree on one
/// content by claims in the folder `NAME.claims`, and all write that content. No writer waits for
/// another, so a crashed writer blocks nobody. The store must list every finished write.
///
/// A claim has a round and the id of a content. A writer repeats the leading claim in the next
/// round, and is done if the round before its own claim has no other content: whoever adds one
/// there later sees the writer's claim, and follows it. The claims stay, since a late writer would
/// otherwise begin again.
record WriterElection(ObjectStore store, String name) {
  static final String FOLDER_SUFFIX = ".claims/";

  private static final Pattern CLAIM = Pattern.compile("\\d{6}_[0-9a-f-]{36}");
  private static final int ROUNDS_MAX = 1_000;

  void putIfAbsent(ByteBuffer bytes) throws IOException {
    if (!exists()) {
      var own = new Claim(0, UUID.randomUUID().toString());
      store.put(path(own), bytes);
      store.put(name, ByteBuffer.wrap(store.get(path(new Claim(0, winner(own))))));
    }
  }

  private String winner(Claim first) throws IOException {
    for (Claim own = first; own.round < ROUNDS_MAX; ) {
      List<Claim> claims = claims(own);
      if (own.round > 0 && claims.stream().noneMatch(own::hasRival)) {
        return own.contentId;
      }
      // A listing is no snapshot: it may have a claim, and lack an older claim of the next round.
      Claim leading = claims.getLast();
      for (Claim again; (again = claims(own).getLast()).round > leading.round; ) {
        leading = again;
      }
      own = new Claim(leading.round + 1, leading.contentId);
      store.put(path(own), ByteBuffer.allocate(0));
    }
    throw new IOException("too many writers compete for " + name);
  }

  /// In the order of their rounds.
  private List<Claim> claims(Claim own) throws IOException {
    List<Claim> claims =
        store.list(name + FOLDER_SUFFIX).keySet().stream()
            .filter(CLAIM.asMatchPredicate())
            .map(each -> each.split("_", 2))
            .map(parts -> new Claim(Integer.parseInt(parts[0]), parts[1]))
            .toList();
    if (!claims.contains(own)) {
      throw new IOException("the store does not list the new object " + path(own));
    }
    return claims;
  }

  private boolean exists() throws IOException {
    try {
      var _ = store.get(name, 0, 1);
      return true;
    } catch (MissingObject _) {
      return false;
    }
  }

  private String path(Claim claim) {
    return String.format(
        Locale.ROOT, "%s%s%06d_%s", name, FOLDER_SUFFIX, claim.round, claim.contentId);
  }

  /// The object of a claim in round 0 has the content.
  private record Claim(int round, String contentId) {
    boolean hasRival(Claim other) {
      return other.round == round - 1 && !other.contentId.equals(contentId);
    }
  }
}
