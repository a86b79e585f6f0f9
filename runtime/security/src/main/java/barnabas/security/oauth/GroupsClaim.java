package barnabas.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The claim with a user's groups. It gives all groups or fails, since an ACL may deny any of them.
///
/// @param name with dots between nested claims; empty if groups are off
record GroupsClaim(String name) {
  static final String KEY = "sasl.oauthbearer.groups.claim.name";

  private static final int GROUPS_MAX = 200;

  /// Of all names. They must fit a line to the SQL server, and the console's first frame.
  private static final int BYTES_MAX = 8_000;

  /// The sorted names; none if the token lacks the claim.
  List<String> read(Map<String, Object> claims) throws ParseException {
    if (name.isEmpty()) {
      return List.of();
    }
    // OpenID Connect Core, 5.6.2. Entra ID does this for a user with many groups.
    if (find(claims.get("_claim_names"), name) != null
        || (name.equals("groups") && claims.containsKey("hasgroups"))) {
      throw fault("is left to another source");
    }
    Object claim = find(claims, name);
    if (claim == null) {
      return List.of();
    }
    var groups = new TreeSet<String>();
    int bytes = 0;
    for (Object each : claim instanceof List<?> list ? list : List.of(claim)) {
      if (!(each instanceof String group) || !isPrintable(group)) {
        throw fault("is not a printable text or an array of those");
      }
      if (!group.isEmpty() && groups.add(group)) {
        bytes += group.getBytes(UTF_8).length;
      }
    }
    if (groups.size() > GROUPS_MAX || bytes > BYTES_MAX) {
      throw fault("has more than " + GROUPS_MAX + " groups or " + BYTES_MAX + " bytes");
    }
    return List.copyOf(groups);
  }

  /// Names may contain dots themselves, as URLs and client ids do. The longest name wins.
  private @Nullable Object find(@Nullable Object parent, String path) throws ParseException {
    if (parent == null) {
      return null;
    }
    if (!(parent instanceof Map<?, ?> claims)) {
      throw fault("is inside a claim that is not an object");
    }
    Object found = claims.get(path);
    int dot = path.lastIndexOf('.');
    while (found == null && dot > 0) {
      found = find(claims.get(path.substring(0, dot)), path.substring(dot + 1));
      dot = path.lastIndexOf('.', dot - 1);
    }
    return found;
  }

  private static boolean isPrintable(String group) {
    return group.chars().noneMatch(Character::isISOControl) && UTF_8.newEncoder().canEncode(group);
  }

  private ParseException fault(String what) {
    return new ParseException("the token's claim '%s' %s (%s)".formatted(name, what, KEY), 0);
  }
}
