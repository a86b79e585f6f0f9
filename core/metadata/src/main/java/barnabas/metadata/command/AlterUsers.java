package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.DUPLICATE_RESOURCE;
import static barnabas.wire.ErrorCode.POLICY_VIOLATION;
import static barnabas.wire.ErrorCode.RESOURCE_NOT_FOUND;
import static barnabas.wire.ErrorCode.UNACCEPTABLE_CREDENTIAL;

import barnabas.auth.Principal;
import barnabas.auth.Scram;
import barnabas.auth.ScramCredential;
import barnabas.auth.Secret;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Tokens;
import barnabas.metadata.image.Users;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets and deletes SCRAM credentials (KIP-554), atomically for each user. A user's delegation
/// tokens are removed with its last credential.
///
/// @param decoyKey stored with the cluster's first user. The requester generates it, because the
///   controller's random numbers are derived from a seed
/// @param initial whether to do nothing if the cluster has ever had a user
public record AlterUsers(List<Change> changes, Secret decoyKey, boolean initial)
    implements Command<AlterUsers.Answer> {

  static final int CREDENTIALS_MAX = 50_000;

  private static final int NAME_CHARACTERS_MAX = 255;
  private static final int SALT_BYTES_MAX = 256;

  public AlterUsers {
    changes = List.copyOf(changes);
  }

  /// A change of one credential.
  ///
  /// @param credential null to delete it
  public record Change(Users.Key key, @Nullable ScramCredential credential) {
    public static Change set(String user, ScramCredential credential) {
      return new Change(new Users.Key(credential.scram(), user), credential);
    }

    public static Change delete(String user, Scram scram) {
      return new Change(new Users.Key(scram, user), null);
    }

    private boolean deletes() {
      return credential == null;
    }
  }

  /// The result for each user, by name.
  public record Answer(SortedMap<String, Verdict> users) {}

  @Override
  public Answer refused(Verdict refusal) {
    SortedMap<String, Verdict> users = new TreeMap<>();
    changes.forEach(change -> users.put(change.key.user(), refusal));
    return new Answer(users);
  }

  /// A late copy of any other could bring back a password that has been replaced since.
  @Override
  public boolean repeatable() {
    return initial;
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    Verdict level =
        Features.check(situation.image(), Features.SECURITY_LEVEL, "Storing SCRAM users");
    if (level.refused()) {
      return Decision.nothing(refused(level));
    }
    Users users = situation.image().users();
    return initial && users.hasBegun()
        ? Decision.nothing(new Answer(new TreeMap<>()))
        : alter(users);
  }

  private Decision<Answer> alter(Users users) {
    SortedMap<String, List<Change>> byUser = new TreeMap<>();
    changes.forEach(
        each -> byUser.computeIfAbsent(each.key.user(), _ -> new ArrayList<>()).add(each));
    SortedMap<String, Verdict> verdicts = new TreeMap<>();
    List<Event> events = new ArrayList<>();
    Set<Principal> deleted = new HashSet<>();
    long space = (long) CREDENTIALS_MAX - users.credentials().size();
    for (List<Change> own : byUser.values()) {
      long added = own.stream().filter(each -> !users.credentials().containsKey(each.key)).count();
      Verdict verdict = checkAll(users, own);
      if (!verdict.refused() && added > space) {
        verdict =
            Verdict.of(POLICY_VIOLATION, "There are at most %d credentials.", CREDENTIALS_MAX);
      }
      if (!verdict.refused()) {
        space -= added;
        own.forEach(each -> events.add(Users.set(each.key, each.credential)));
        if (deletesUser(users, own)) {
          deleted.add(Principal.user(own.getFirst().key.user()));
        }
      }
      verdicts.put(own.getFirst().key.user(), verdict);
    }
    users
        .tokens()
        .all()
        .filter(token -> deleted.contains(token.owner()))
        .map(Tokens::removed)
        .forEach(events::add);
    if (!events.isEmpty() && !users.hasBegun()) {
      events.addFirst(Users.begun(decoyKey));
    }
    return new Decision<>(events, new Answer(verdicts));
  }

  /// @param own valid changes of one user
  private static boolean deletesUser(Users users, List<Change> own) {
    String user = own.getFirst().key.user();
    return own.getFirst().deletes()
        && own.size()
            == Stream.of(Scram.values()).filter(scram -> users.find(user, scram) != null).count();
  }

  private static Verdict checkAll(Users users, List<Change> own) {
    if (own.stream().map(Change::key).distinct().count() < own.size()
        || own.stream().map(Change::deletes).distinct().count() > 1) {
      return Verdict.of(
          DUPLICATE_RESOURCE, "A user credential cannot be altered twice in the same request");
    }
    return own.stream()
        .map(change -> check(users, change))
        .filter(Verdict::refused)
        .findFirst()
        .orElse(Verdict.NONE);
  }

  private static Verdict check(Users users, Change change) {
    if (change.key.user().isEmpty()) {
      return Verdict.of(UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
    }
    if (change.credential == null) {
      return users.credentials().containsKey(change.key)
          ? Verdict.NONE
          : Verdict.of(
              RESOURCE_NOT_FOUND, "Attempt to delete a user credential that does not exist");
    }
    String fault = fault(change.key.user(), change.credential);
    return fault == null ? Verdict.NONE : new Verdict(UNACCEPTABLE_CREDENTIAL, fault);
  }

  private static @Nullable String fault(String user, ScramCredential credential) {
    if (user.length() > NAME_CHARACTERS_MAX || user.chars().anyMatch(Character::isISOControl)) {
      return "Username must have at most " + NAME_CHARACTERS_MAX + " characters, all printable";
    } else if (credential.iterations() < Scram.ITERATIONS_MIN) {
      return "Too few iterations";
    } else if (credential.iterations() > Scram.ITERATIONS_MAX) {
      return "Too many iterations";
    } else if (credential.salt().length == 0 || credential.salt().length > SALT_BYTES_MAX) {
      return "Salt must have 1 to " + SALT_BYTES_MAX + " bytes";
    }
    return null;
  }
}
