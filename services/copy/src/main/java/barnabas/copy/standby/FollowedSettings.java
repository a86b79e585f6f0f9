package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.client.AclAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.client.UserAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.state.ClusterSettings;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.ExportCredentialsResponse.ExportedCredential;
import barnabas.wire.ImportCredentialsRequest.ImportedCredential;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Keeps the standby's users, ACLs, quotas and configs of groups equal to the source's. Owned by
/// the copier's thread.
///
/// The standby's own users are left alone: its super users, which include its nodes, the copier's
/// user, and those that the operator names. Their credentials and ACLs are neither deleted nor
/// copied, since a copied password that is never updated would outlast its revocation.
final class FollowedSettings {

  private static final long INTERVAL_MS_MIN = 5_000;

  /// Repairs settings that somebody has changed on the standby.
  private static final long INTERVAL_MS_MAX = 60_000;

  private final Endpoint source;
  private final Endpoint standby;
  private final CopierOptions options;
  private final String principal;
  private final List<String> refusals = new ArrayList<>();
  private long metadataIndex = -1;
  private long copiedMs;

  FollowedSettings(Endpoint source, Endpoint standby, CopierOptions options, String principal) {
    this.principal = principal;
    this.source = source;
    this.standby = standby;
    this.options = options;
  }

  /// The refusals during the last copy; empty if the settings are equal.
  List<String> refusals() {
    return refusals;
  }

  /// Checks a cluster before it becomes a standby.
  ///
  /// @throws ToolFailure if settings can't be read or enforced, or the copy would delete some
  void check() {
    Consumer<String> denied =
        message -> {
          throw new ToolFailure(message);
        };
    Set<String> kept = keptPrincipals();
    ClusterSettings present = without(kept, ClusterSettings.of(standby, denied));
    ClusterSettings wanted = ClusterSettings.of(source, denied);
    if (!wanted.acls().isEmpty()) {
      unlessRefused(
          "the primary has ACLs",
          () -> standby.<List<AclCreation>>ask((one, reply) -> new AclAdmin(one).list(reply)));
    }
    SortedSet<String> own = new TreeSet<>();
    present.without(wanted).acls().forEach(acl -> own.add(acl.principal()));
    if (!options.skipsUsers()) {
      unlessRefused(
          "passwords, which --no-users leaves out",
          () -> {
            Set<String> users =
                credentials(source, kept).stream()
                    .map(ExportedCredential::user)
                    .collect(Collectors.toSet());
            credentials(standby, kept).stream()
                .filter(each -> !users.contains(each.user()))
                .forEach(each -> own.add("User:" + each.user()));
          });
    }
    refusals.forEach(denied);
    if (!own.isEmpty()) {
      denied.accept(
          "this cluster has passwords or ACLs of %s that the primary lacks; delete them, or give --keep-user"
              .formatted(Names.list(own)));
    }
  }

  boolean isDue(long sourceMetadataIndex) {
    long passedMs = source.monotonicMs() - copiedMs;
    return passedMs > (sourceMetadataIndex == metadataIndex ? INTERVAL_MS_MAX : INTERVAL_MS_MIN);
  }

  void copy(long sourceMetadataIndex, TopicSelection selection) {
    refusals.clear();
    Set<String> kept = keptPrincipals();
    if (!options.skipsUsers()) {
      unlessRefused("users", () -> copyUsers(kept));
    }
    unlessRefused(
        "the start of Connect and SQL",
        () -> new FollowedServices(source, standby).copy(selection));
    int known = refusals.size();
    ClusterSettings wanted = without(kept, ClusterSettings.of(source, refusals::add));
    ClusterSettings present = without(kept, ClusterSettings.of(standby, refusals::add));
    // Settings that can't be read are not deleted ones.
    if (refusals.size() == known) {
      ClusterSettings.Refusals refused = (message, _) -> refusals.add(message);
      wanted.without(present).addTo(standby, refused);
      present.without(wanted).withoutKeysOf(wanted).removeFrom(standby, refused);
    }
    metadataIndex = sourceMetadataIndex;
    copiedMs = source.monotonicMs();
  }

  private static ClusterSettings without(Set<String> principals, ClusterSettings all) {
    return new ClusterSettings(
        all.acls().stream().filter(acl -> !principals.contains(acl.principal())).toList(),
        all.quotas(),
        all.groupConfigs());
  }

  private Set<String> keptPrincipals() {
    Set<String> kept = options.keptPrincipals();
    kept.add(principal);
    var broker = ConfigAdmin.Resource.broker(standby.describe().brokers().firstKey());
    DescribeConfigsResult configs =
        standby.ask((one, reply) -> one.configs().describe(broker, reply));
    for (var config : configs.configs()) {
      if (config.value() instanceof String value) {
        kept.addAll(AccessPolicy.superUsers(Map.of(config.name(), value)));
      }
    }
    return kept;
  }

  private void copyUsers(Set<String> kept) {
    List<ExportedCredential> wanted = credentials(source, kept);
    List<ExportedCredential> present = credentials(standby, kept);
    Set<ExportedCredential> equal = new HashSet<>(present);
    standby.importCredentials(
        wanted.stream()
            .filter(each -> !equal.contains(each))
            .map(
                each ->
                    new ImportedCredential(
                        each.user(),
                        each.mechanism(),
                        each.iterations(),
                        each.salt(),
                        each.storedKey(),
                        each.serverKey()))
            .toList());
    Set<List<?>> keys =
        wanted.stream()
            .map(each -> List.of(each.user(), each.mechanism()))
            .collect(Collectors.toSet());
    for (ExportedCredential each : present) {
      if (!keys.contains(List.of(each.user(), each.mechanism()))) {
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

  private static List<ExportedCredential> credentials(Endpoint cluster, Set<String> kept) {
    return cluster
        .<ExportCredentialsResponse>ask((one, reply) -> new UserAdmin(one).export(reply))
        .credentials()
        .stream()
        .filter(each -> !kept.contains("User:" + each.user()))
        .toList();
  }

  private void unlessRefused(String what, Runnable copy) {
    try {
      copy.run();
    } catch (ToolFailure refused) {
      refusals.add("not copied: " + what + "; " + Claim.lastingRefusal(refused));
    }
  }
}
