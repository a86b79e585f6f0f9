package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.client.AclAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.client.UserAdmin;
import barnabas.tools.transfer.ClusterSettings;
import barnabas.tools.transfer.Endpoint;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.ExportCredentialsResponse.ExportedCredential;
import barnabas.wire.ImportCredentialsRequest;
import barnabas.wire.ImportCredentialsRequest.ImportedCredential;
import barnabas.wire.ImportCredentialsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Keeps the standby's users, ACLs, quotas and configs of groups equal to the source's. Owned by
/// the copier's thread.
///
/// The standby's own users keep their credentials and ACLs: its super users, which include its
/// nodes, the copier's user, and those that the operator names.
final class FollowedSettings {

  private static final long INTERVAL_MS_MIN = 5_000;

  /// Repairs settings that somebody has changed on the standby.
  private static final long INTERVAL_MS_MAX = 60_000;

  private static final int CREDENTIALS_PER_REQUEST = 1_000;

  private final Endpoint source;
  private final Endpoint standby;
  private final CopierOptions options;
  private final List<String> refusals = new ArrayList<>();
  private long metadataIndex = -1;
  private long copiedMs;

  FollowedSettings(Endpoint source, Endpoint standby, CopierOptions options) {
    this.source = source;
    this.standby = standby;
    this.options = options;
  }

  /// What the last copy was refused; empty if the settings are equal.
  List<String> refusals() {
    return refusals;
  }

  /// @throws ToolFailure if the settings can't be read, or the standby would not enforce the ACLs
  void check() {
    Consumer<String> denied =
        message -> {
          throw new ToolFailure(message);
        };
    ClusterSettings.of(standby, denied);
    if (!ClusterSettings.of(source, denied).acls().isEmpty()) {
      try {
        standby.<List<AclCreation>>ask((one, reply) -> new AclAdmin(one).list(reply));
      } catch (ToolFailure e) {
        throw new ToolFailure(e.code(), "the primary has ACLs, but here " + e.getMessage());
      }
    }
    if (options.copiesUsers()) {
      unlessRefused("users, which --no-users leaves out", () -> credentials(source));
      refusals.forEach(denied);
    }
  }

  boolean isDue(long sourceMetadataIndex) {
    long passedMs = source.monotonicMs() - copiedMs;
    return passedMs > (sourceMetadataIndex == metadataIndex ? INTERVAL_MS_MAX : INTERVAL_MS_MIN);
  }

  void copy(long sourceMetadataIndex) {
    refusals.clear();
    Set<String> kept = keptPrincipals();
    if (options.copiesUsers()) {
      unlessRefused("users", () -> copyUsers(kept));
    }
    unlessRefused("the start of Connect and SQL", new FollowedServices(source, standby)::copy);
    int known = refusals.size();
    ClusterSettings wanted = ClusterSettings.of(source, refusals::add);
    ClusterSettings present = ClusterSettings.of(standby, refusals::add);
    // Settings that can't be read are not deleted ones.
    if (refusals.size() == known) {
      ClusterSettings.Refusals refused = (message, _) -> refusals.add(message);
      ClusterSettings stale = present.without(wanted).withoutKeysOf(wanted);
      wanted.without(present).addTo(standby, refused);
      new ClusterSettings(
              stale.acls().stream().filter(acl -> !kept.contains(acl.principal())).toList(),
              stale.quotas(),
              stale.groupConfigs())
          .removeFrom(standby, refused);
    }
    metadataIndex = sourceMetadataIndex;
    copiedMs = source.monotonicMs();
  }

  private Set<String> keptPrincipals() {
    Set<String> kept = new TreeSet<>();
    options.keptUsers().forEach(name -> kept.add(name.contains(":") ? name : "User:" + name));
    if (standby.userName() instanceof String own) {
      kept.add("User:" + own);
    }
    var broker = ConfigAdmin.Resource.broker(standby.describe().brokers().firstKey());
    DescribeConfigsResult configs =
        standby.ask((one, reply) -> one.configs().describe(broker, reply));
    for (var config : configs.configs()) {
      if (config.name().equals("super.users") && config.value() instanceof String users) {
        Stream.of(users.split(";", -1)).map(String::strip).forEach(kept::add);
      }
    }
    return kept;
  }

  private void copyUsers(Set<String> kept) {
    List<ExportedCredential> wanted = credentials(source);
    List<ExportedCredential> present = credentials(standby);
    Set<String> presentUsers =
        present.stream().map(ExportedCredential::user).collect(Collectors.toSet());
    Predicate<ExportedCredential> isKept =
        each -> kept.contains("User:" + each.user()) && presentUsers.contains(each.user());
    Set<ExportedCredential> equal = new HashSet<>(present);
    List<List<ImportedCredential>> parts =
        wanted.stream()
            .filter(each -> !equal.contains(each) && !isKept.test(each))
            .map(
                each ->
                    new ImportedCredential(
                        each.user(),
                        each.mechanism(),
                        each.iterations(),
                        each.salt(),
                        each.storedKey(),
                        each.serverKey()))
            .gather(Gatherers.windowFixed(CREDENTIALS_PER_REQUEST))
            .toList();
    for (List<ImportedCredential> part : parts) {
      standby.<ImportCredentialsResponse>ask(
          (one, reply) -> new UserAdmin(one).restore(new ImportCredentialsRequest(part), reply));
    }
    Set<List<?>> keys =
        wanted.stream()
            .map(each -> List.of(each.user(), each.mechanism()))
            .collect(Collectors.toSet());
    for (ExportedCredential each : present) {
      if (!keys.contains(List.of(each.user(), each.mechanism())) && !isKept.test(each)) {
        var credential =
            new UserAdmin.Credential(
                each.user(), requireNonNull(Scram.of(each.mechanism())), each.iterations());
        standby.<UserAdmin.Credential>ask(
            BlockingAdmin.unless(
                List.of(ErrorCode.RESOURCE_NOT_FOUND),
                credential,
                (one, reply) -> new UserAdmin(one).delete(credential, reply)));
      }
    }
  }

  private static List<ExportedCredential> credentials(Endpoint cluster) {
    return cluster
        .<ExportCredentialsResponse>ask((one, reply) -> new UserAdmin(one).export(reply))
        .credentials();
  }

  private void unlessRefused(String what, Runnable copy) {
    try {
      copy.run();
    } catch (ToolFailure refused) {
      if (Endpoint.isTemporary(refused) || Claim.isFenced(refused)) {
        throw refused;
      }
      refusals.add("not copied: " + what + "; " + refused.getMessage());
    }
  }
}
