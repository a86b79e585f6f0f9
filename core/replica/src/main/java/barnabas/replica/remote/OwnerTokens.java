package barnabas.replica.remote;

import barnabas.metadata.image.Ownership;
import barnabas.replica.schema.OwnerDetails;
import barnabas.replica.schema.RemoteRecord;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The folder in which a store's owner keeps its tokens (docs/format/ownership.md). For use in a
/// store task.
///
/// No conditional write is needed. Each contender stores a token with a name of its own, and then
/// lists the folder. Of two that do so at once, at least one sees the other's token.
///
/// A bucket with versioning keeps a delete marker for each name, and a listing has to skip those.
/// So each *range* of 256 numbers has a subfolder, and an index names the ranges in use.
public record OwnerTokens(String folder) {
  /// The longest time between two renewals. A single node waits twice as long after a crash, and
  /// each renewal costs three billed requests.
  public static final int INTERVAL_MS_MAX = 5_000;

  private static final Logger LOG = LoggerFactory.getLogger(OwnerTokens.class);
  private static final HexFormat HEX = HexFormat.of();
  private static final String INDEX = "index/";
  private static final String TOKENS = "tokens/";
  private static final Pattern INDEX_FILE = Pattern.compile("([0-9a-f]{8}-[0-9a-f]{14})\\.owner");
  private static final Pattern FILE =
      Pattern.compile("([0-7][0-9a-f]{7})-([0-7][0-9a-f]{15})-([0-9a-f]{8})\\.owner");

  /// The tokens in a folder at one moment.
  ///
  /// @param tokens in ascending order
  /// @param newest the content of the last one; the defaults if it was not read, or is unreadable
  public record Listing(List<Ownership.Token> tokens, OwnerDetails newest) {
    /// See [OwnerTokens#silenceMs].
    public long silenceMs() {
      int intervalMs = newest.intervalMs();
      return OwnerTokens.silenceMs(
          intervalMs > 0 ? Math.min(intervalMs, INTERVAL_MS_MAX) : INTERVAL_MS_MAX);
    }
  }

  /// The time within which an owner that still runs stores another token: two of its intervals, and
  /// the requests and commits of a renewal.
  public static long silenceMs(long intervalMs) {
    return 2 * intervalMs + 2_000;
  }

  /// @param origin see [StateFolder]
  public static OwnerTokens of(Ownership.Store store, String clusterId, String origin) {
    return new OwnerTokens(
        store == Ownership.Store.TIERS
            ? clusterId + "/owner/" + origin + "/"
            : "barnabas-owner/" + clusterId + "/" + origin + "/");
  }

  public Listing read(ObjectStore store) throws IOException {
    List<Ownership.Token> tokens = list(store);
    if (tokens.isEmpty()) {
      return new Listing(tokens, OwnerDetails.DEFAULT);
    }
    String path = path(tokens.getLast());
    try {
      RemoteRecord content = RemoteCodec.decode(path, ByteBuffer.wrap(store.get(path)));
      return new Listing(
          tokens, content instanceof OwnerDetails details ? details : OwnerDetails.DEFAULT);
    } catch (MissingObject _) {
      // Its owner has replaced it since the listing.
      return new Listing(tokens, OwnerDetails.DEFAULT);
    }
  }

  /// Stores the next token of a claim, and lists the folder. If that upholds the claim, the tokens
  /// before the confirmed one are deleted. Otherwise the new token is withdrawn.
  ///
  /// @param claim has announced the nonce
  public Listing renew(ObjectStore store, Ownership claim, int nonce, OwnerDetails details)
      throws IOException {
    Ownership.Token next = claim.next(nonce);
    put(store, next, details);
    List<String> ranges = withoutBacklog(rangesWith(store, next), claim.token());
    // If another cluster has emptied a range meanwhile, a confirmed token is missing. A new claim
    // has none.
    List<Ownership.Token> tokens = claim.token().wasStored() ? list(store, ranges) : list(store);
    if (!tokens.remove(next)) {
      throw new IOException("the store does not list the new object " + path(next));
    } else if (tokens.stream().anyMatch(claim::isRival) || isLost(claim, tokens)) {
      deleteIfAllowed(store, List.of(path(next)), next);
      Listing others = read(store);
      return new Listing(
          others.tokens.stream().filter(each -> !each.equals(next)).toList(), others.newest);
    }
    if (deleteIfAllowed(
        store, tokens.stream().filter(claim.token()::isAfter).map(this::path).toList(), next)) {
      List<String> emptied =
          ranges.stream()
              .filter(range -> range.compareTo(range(claim.token())) < 0)
              .map(this::indexPath)
              .toList();
      deleteIfAllowed(store, emptied, next);
    }
    return new Listing(List.of(claim.token(), next), details);
  }

  /// The ranges before the confirmed token decide nothing, and pile up while deletions are refused.
  /// A renewal takes only the oldest of them.
  private static List<String> withoutBacklog(List<String> ranges, Ownership.Token confirmed) {
    return ranges.stream()
        .filter(range -> range.equals(ranges.getFirst()) || range.compareTo(range(confirmed)) >= 0)
        .toList();
  }

  /// A bucket's retention policy may refuse this. Old tokens take only space, so the renewal counts
  /// all the same. The warning is given once for each range.
  private static boolean deleteIfAllowed(
      ObjectStore store, List<String> names, Ownership.Token renewed) {
    try {
      store.delete(names);
      return true;
    } catch (IOException refused) {
      LOG.atLevel((byte) renewed.number() == Byte.MAX_VALUE ? Level.WARN : Level.DEBUG)
          .log("old tokens of the store's owner can't be deleted: {}", refused.getMessage());
      return false;
    }
  }

  /// Stores a token of the next generation, so that the folder's cluster changes nothing if it ever
  /// runs again.
  public void supersede(ObjectStore store, OwnerDetails successor) throws IOException {
    List<Ownership.Token> tokens = list(store);
    int generation = tokens.isEmpty() ? 0 : tokens.getLast().generation();
    // A recovery of that cluster raises its generation by one.
    var token = new Ownership.Token(generation + 2, 0, 1);
    put(store, token, successor);
    var _ = rangesWith(store, token);
  }

  /// Whether the store lacks the token that the cluster has left there.
  public static boolean isLost(Ownership claim, List<Ownership.Token> tokens) {
    return claim.token().wasStored() && !tokens.contains(claim.token());
  }

  private void put(ObjectStore store, Ownership.Token token, OwnerDetails details)
      throws IOException {
    store.put(path(token), RemoteCodec.encode(details));
  }

  /// The names of the ranges that may have tokens, in ascending order.
  private List<String> ranges(ObjectStore store) throws IOException {
    return store.list(folder + INDEX).keySet().stream()
        .map(INDEX_FILE::matcher)
        .filter(Matcher::matches)
        .map(name -> name.group(1))
        .toList();
  }

  /// The same, after adding the range of a token that was just stored.
  private List<String> rangesWith(ObjectStore store, Ownership.Token token) throws IOException {
    List<String> ranges = ranges(store);
    if (ranges.contains(range(token))) {
      return ranges;
    }
    store.put(indexPath(range(token)), RemoteCodec.encode(OwnerDetails.DEFAULT));
    return ranges(store);
  }

  /// An owner may go on to its next range, and empty the last one, between the two listings. The
  /// store must not look empty then.
  private List<Ownership.Token> list(ObjectStore store) throws IOException {
    List<String> ranges = ranges(store);
    while (true) {
      List<Ownership.Token> tokens = list(store, ranges);
      List<String> later = ranges(store);
      if (later.equals(ranges)) {
        return tokens;
      }
      ranges = later;
    }
  }

  private List<Ownership.Token> list(ObjectStore store, List<String> ranges) throws IOException {
    List<Ownership.Token> tokens = new ArrayList<>();
    for (String range : ranges) {
      for (String file : store.list(folder + TOKENS + range + "/").keySet()) {
        Matcher name = FILE.matcher(file);
        if (name.matches()) {
          tokens.add(
              new Ownership.Token(
                  HexFormat.fromHexDigits(name.group(1)),
                  HexFormat.fromHexDigitsToLong(name.group(2)),
                  HexFormat.fromHexDigits(name.group(3))));
        }
      }
    }
    return tokens;
  }

  /// The tokens of a range differ only in the last byte of their numbers, and in their nonces.
  private static String range(Ownership.Token token) {
    return HEX.toHexDigits(token.generation())
        + "-"
        + HEX.toHexDigits(token.number() >> Byte.SIZE, 14);
  }

  private String indexPath(String range) {
    return folder + INDEX + range + ".owner";
  }

  private String path(Ownership.Token token) {
    return "%s%s%s/%08x-%016x-%08x.owner"
        .formatted(folder, TOKENS, range(token), token.generation(), token.number(), token.nonce());
  }
}
