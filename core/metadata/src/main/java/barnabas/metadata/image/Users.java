package barnabas.metadata.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Bytes;
import barnabas.auth.DelegationToken;
import barnabas.auth.Scram;
import barnabas.auth.ScramCredential;
import barnabas.auth.ScramUsers;
import barnabas.auth.Secret;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.metadata.schema.UsersBegun;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The cluster's SCRAM credentials and delegation tokens, and the events that they are stored as.
/// Immutable.
///
/// @param storedDecoyKey null until the cluster gets its first user; it outlasts all users
public record Users(
    PSortedMap<Key, ScramCredential> credentials, @Nullable Secret storedDecoyKey, Tokens tokens)
    implements ScramUsers {

  static final Users NONE = new Users(TreePMap.empty(), null, Tokens.NONE);

  /// Whether the cluster has ever had a user.
  public boolean hasBegun() {
    return storedDecoyKey != null;
  }

  /// All users, in order.
  public List<String> names() {
    return credentials.keySet().stream().map(Key::user).sorted().distinct().toList();
  }

  @Override
  public @Nullable ScramCredential find(String user, Scram scram) {
    return credentials.get(new Key(scram, user));
  }

  @Override
  public @Nullable ScramCredential sample(Scram scram) {
    Key first = credentials.ceilingKey(new Key(scram, ""));
    return first == null || first.scram != scram ? null : credentials.get(first);
  }

  @Override
  public Secret decoyKey() {
    return storedDecoyKey == null ? ScramUsers.none().decoyKey() : storedDecoyKey;
  }

  @Override
  public @Nullable DelegationToken token(String id) {
    return tokens.byId().get(id);
  }

  Users with(Tokens next) {
    return new Users(credentials, storedDecoyKey, next);
  }

  Users with(UsersBegun event) {
    return new Users(
        credentials, Secret.of(new String(Bytes.copy(event.decoyKey()), UTF_8)), tokens);
  }

  Users with(ScramCredentialSet event) {
    Scram scram = Scram.of(event.mechanism());
    if (scram == null) {
      throw new IllegalStateException("a credential of mechanism " + event.mechanism());
    }
    Key key = new Key(scram, event.user());
    if (event.removed()) {
      return new Users(credentials.minus(key), storedDecoyKey, tokens);
    }
    ScramCredential credential =
        new ScramCredential(
            scram,
            Bytes.copy(event.salt()),
            event.iterations(),
            Bytes.copy(event.storedKey()),
            Bytes.copy(event.serverKey()));
    return new Users(credentials.plus(key, credential), storedDecoyKey, tokens);
  }

  /// The events that rebuild these users from none.
  Stream<Event> events() {
    return Stream.concat(
        Stream.ofNullable(storedDecoyKey).map(Users::begun),
        Stream.concat(
            credentials.entrySet().stream().map(each -> set(each.getKey(), each.getValue())),
            tokens.all().map(Tokens::set)));
  }

  public static Event begun(Secret decoyKey) {
    return new UsersBegun(UTF_8.encode(decoyKey.reveal()));
  }

  /// @param credential null to take it away
  public static Event set(Key key, @Nullable ScramCredential credential) {
    ScramCredentialSet event =
        ScramCredentialSet.DEFAULT.withUser(key.user).withMechanism(key.scram.code());
    return credential == null
        ? event.withRemoved(true)
        : event
            .withSalt(ByteBuffer.wrap(credential.salt()))
            .withIterations(credential.iterations())
            .withStoredKey(ByteBuffer.wrap(credential.storedKey()))
            .withServerKey(ByteBuffer.wrap(credential.serverKey()));
  }

  /// The user and mechanism of a credential.
  public record Key(Scram scram, String user) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return scram == other.scram ? user.compareTo(other.user) : scram.compareTo(other.scram);
    }
  }
}
