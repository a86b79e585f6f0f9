package barnabas.broker.session;

import barnabas.auth.Audit;
import barnabas.auth.DelegationToken;
import barnabas.auth.LoginContext;
import barnabas.auth.ScramUsers;
import barnabas.auth.Secret;
import barnabas.auth.ServerExchange;
import barnabas.auth.TokenKey;
import barnabas.auth.UserIdentity;
import barnabas.quorum.Identity;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The authentication state that all listeners of one loop share. Owned by that loop. The state for
/// SASL is created when the first client needs it.
public final class AuthenticationContext {
  private static final long MEMORY_BYTES = 4 << 20;

  /// This many authentications from one address cannot exhaust a pool, whatever they send.
  private static final int FIRST_LOGINS_PER_HOST = 4;

  private final Loop loop;
  private final Work work;
  private final Randomness randomness;
  private final Supplier<ScramUsers> users;
  private final @Nullable TokenKey tokenKey;
  private final Audit audit;
  private final Consumer<UserIdentity> lastGroups;
  private final Map<String, List<Session>> firstByHost = new HashMap<>();
  private @Nullable LoginContext logins;
  private @Nullable Pools pools;

  /// @param randomness the world's own, not one that follows from a seed
  /// @param tokenKey null if delegation tokens are disabled
  /// @param lastGroups gets each login that states its groups
  public AuthenticationContext(
      Loop loop,
      Work work,
      Randomness randomness,
      Supplier<ScramUsers> users,
      @Nullable TokenKey tokenKey,
      Audit audit,
      Consumer<UserIdentity> lastGroups) {
    this.lastGroups = lastGroups;
    this.tokenKey = tokenKey;
    this.loop = loop;
    this.work = work;
    this.randomness = randomness;
    this.users = users;
    this.audit = audit;
  }

  public Audit audit() {
    return audit;
  }

  /// The identity by which ACLs decide on a new login. Notes the groups that it states.
  public UserIdentity admit(ServerExchange.Accepted login) {
    if (login.statesGroups()) {
      lastGroups.accept(login.identity());
    }
    return login.tokenId() == null ? login.identity() : UserIdentity.delegatedBy(login.principal());
  }

  /// An unguessable random value.
  public Secret drawSecret() {
    return Secret.random(randomness);
  }

  /// The threads for hashing that is too slow for the loop.
  public Work work() {
    return work;
  }

  /// An unguessable id.
  public Uuid drawId() {
    return Identity.drawId(randomness);
  }

  /// Null if delegation tokens are disabled.
  public @Nullable TokenKey tokenKey() {
    return tokenKey;
  }

  /// Whether a delegation token still exists, and has not expired.
  boolean isTokenValid(String id) {
    DelegationToken token = users.get().token(id);
    return token != null && !token.hasExpired(loop.wallMs());
  }

  ScramUsers users() {
    return users.get();
  }

  boolean hasUser(String name) {
    return users.get().has(name);
  }

  public LoginContext logins() {
    if (logins == null) {
      logins = new LoginContext(loop, work, randomness, users, tokenKey);
    }
    return logins;
  }

  /// Memory for the requests that a client sends before it is authenticated, so that they take none
  /// from authenticated clients.
  BufferPool enter(Session foreignPeer) {
    if (pools == null) {
      pools = new Pools(new BufferPool(MEMORY_BYTES), new BufferPool(MEMORY_BYTES));
    }
    List<Session> first = firstByHost.computeIfAbsent(foreignPeer.host(), _ -> new ArrayList<>());
    if (first.size() == FIRST_LOGINS_PER_HOST) {
      return pools.further;
    }
    first.add(foreignPeer);
    return pools.first;
  }

  /// The client has authenticated or disconnected. May be called again.
  void leave(Session client) {
    List<Session> first = firstByHost.get(client.host());
    if (first != null && first.remove(client) && first.isEmpty()) {
      firstByHost.remove(client.host());
    }
  }

  /// See [BufferPool#trim].
  boolean trim() {
    boolean first = pools != null && pools.first.trim();
    boolean further = pools != null && pools.further.trim();
    return first || further;
  }

  /// Separate buffer pools for each address's first authentications and for its further ones, so
  /// that stalled connections from one address do not delay the tokens of another.
  private record Pools(BufferPool first, BufferPool further) {}
}
