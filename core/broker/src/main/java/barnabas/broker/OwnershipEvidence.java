package barnabas.broker;

import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.RecoveredImage;
import barnabas.quorum.Identity;
import barnabas.replica.remote.OwnerTokens;
import barnabas.replica.schema.OwnerDetails;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides from a store's tokens whether this cluster is its owner (ADR 43). Has no side effects.
///
/// @param here the details that this broker would write into a token
/// @param addresses this broker's own
record OwnershipEvidence(
    Ownership.Store store, ClusterImage image, OwnerDetails here, List<String> addresses) {
  /// Why the cluster is not the owner; null if nothing shows that.
  ///
  /// @param first the first listing since this broker's start
  @Nullable String refusal(OwnerTokens.Listing first, OwnerTokens.Listing now) {
    Ownership claim = image.remoteLogs().ownership(store);
    if (store == Ownership.Store.TABLES && Identity.isRehearsal(image.clusterId())) {
      return "it is a rehearsal, and its tables are those of the original cluster";
    } else if (store == Ownership.Store.TABLES && image.remoteLogs().tiers().isRefused()) {
      return "only the owner of remote.log.storage.url may own it";
    } else if (claim.refusal().equals(RecoveredImage.INTERRUPTED_TAKE_OVER)) {
      return claim.refusal();
    } else if (!now.newest().successor().isEmpty()) {
      return "cluster %s was rebuilt from the store, and has taken it over"
          .formatted(now.newest().successor());
    } else if (hasRival(claim, now) && Identity.isRehearsal(image.clusterId())) {
      return "another rehearsal has used the store. Stop both, delete the folder %s/ there, and rehearse with a new copy"
          .formatted(image.clusterId());
    } else if (hasRival(claim, now) || (claim.yields() && isStillRenewed(claim, first, now))) {
      return "another cluster with its id has used the store%s. Either this cluster is a copy of that one, or its disks were put back to an earlier state"
          .formatted(describe(now.newest()));
    } else if (isRestored(claim, now)) {
      return "the store lacks what this cluster has last written there. The store may have been put back to an earlier state";
    } else if (isElsewhere(claim, now.newest())) {
      return "its data is a copy or was moved: the owner had another address and another directory%s"
          .formatted(describe(now.newest()));
    }
    return null;
  }

  private static boolean hasRival(Ownership claim, OwnerTokens.Listing now) {
    return now.tokens().stream().anyMatch(claim::isRival);
  }

  /// The last request of an owner that has stopped may still arrive, so the token that follows the
  /// first listing proves nothing. The one after that needs a confirmation by a running cluster.
  private static boolean isStillRenewed(
      Ownership claim, OwnerTokens.Listing first, OwnerTokens.Listing now) {
    return now.tokens().stream()
        .filter(claim.token()::isAfter)
        .anyMatch(each -> first.tokens().stream().noneMatch(seen -> mayBeUnderWay(each, seen)));
  }

  private static boolean mayBeUnderWay(Ownership.Token token, Ownership.Token seen) {
    return !token.isAfter(new Ownership.Token(seen.generation(), seen.number() + 1, seen.nonce()));
  }

  /// A cluster without remote records may move to an empty store. The writer of tables has its own
  /// check of the warehouse.
  private boolean isRestored(Ownership claim, OwnerTokens.Listing now) {
    return OwnerTokens.isLost(claim, now.tokens())
        && (!now.tokens().isEmpty()
            || (store == Ownership.Store.TIERS && image.remoteLogs().hasRecords()));
  }

  /// While the original is stopped, only the place tells a copy from it. Either part alone changes
  /// in ordinary use, with a new port or a larger disk.
  private boolean isElsewhere(Ownership claim, OwnerDetails owner) {
    return claim.token().wasStored()
        && claim.nextBrokerEpoch()
            <= image.brokers().values().stream()
                .filter(each -> !each.fenced())
                .mapToLong(Broker::epoch)
                .min()
                .orElse(0)
        && !owner.directory().isEmpty()
        && !owner.directory().equals(here.directory())
        && Collections.disjoint(owner.addresses(), addresses);
  }

  private static String describe(OwnerDetails owner) {
    return owner.addresses().isEmpty()
        ? ""
        : " (%s, in %s)".formatted(owner.addresses().getFirst(), owner.directory());
  }
}
