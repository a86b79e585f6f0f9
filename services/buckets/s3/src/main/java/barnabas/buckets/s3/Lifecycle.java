package barnabas.buckets.s3;

import barnabas.objects.StoreUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Checks that a bucket's versioning and lifecycle rules remove an object only when Barnabas
/// deletes it, and that they then do.
record Lifecycle(S3Client client, StoreUrl.InBucket url) {
  private static final String KEEPS = " has versioning, so deleted objects stay and cost space";

  /// @param name of an existing object
  List<String> warnings(String name) {
    List<String> warnings = new ArrayList<>();
    List<LifecycleRule> rules = enabledRules();
    if (rules != null) {
      rules.stream()
          .filter(this::removesCurrentObjects)
          .forEach(
              rule ->
                  warnings.add(
                      "%s: the lifecycle rule '%s' deletes or archives objects that are in use; remove it, or limit it to another prefix"
                          .formatted(url, Objects.toString(rule.id(), ""))));
    }
    if ((rules == null || rules.stream().noneMatch(this::expiresVersions)) && isVersioned(name)) {
      warnings.add(
          url
              + KEEPS
              + (rules == null
                  ? ", unless a lifecycle rule has NoncurrentVersionExpiration; checking that needs the permission s3:GetLifecycleConfiguration"
                  : "; add a lifecycle rule with NoncurrentVersionExpiration for this prefix"));
    }
    return warnings;
  }

  /// Null if the server does not tell them.
  private @Nullable List<LifecycleRule> enabledRules() {
    try {
      return client
          .getBucketLifecycleConfiguration(get -> get.bucket(url.bucket()))
          .rules()
          .stream()
          .filter(rule -> rule.status() == ExpirationStatus.ENABLED)
          .toList();
    } catch (S3Exception e) {
      return "NoSuchLifecycleConfiguration".equals(e.awsErrorDetails().errorCode())
          ? List.of()
          : null;
    }
  }

  private boolean isVersioned(String name) {
    try {
      return client.getBucketVersioning(get -> get.bucket(url.bucket())).status()
          == BucketVersioningStatus.ENABLED;
    } catch (S3Exception _) {
      // This needs no permission for the bucket's settings.
      return client
                  .headObject(head -> head.bucket(url.bucket()).key(url.prefix() + name))
                  .versionId()
              instanceof String version
          && !version.equals("null");
    }
  }

  private boolean removesCurrentObjects(LifecycleRule rule) {
    boolean expires =
        rule.expiration() != null
            && (rule.expiration().days() != null || rule.expiration().date() != null);
    boolean archives =
        rule.transitions().stream()
            .map(each -> String.valueOf(each.storageClassAsString()))
            .anyMatch(List.of("GLACIER", "DEEP_ARCHIVE")::contains);
    Filter filter = Filter.of(rule);
    return (expires || archives)
        && !filter.hasTags
        && (url.prefix().startsWith(filter.prefix) || filter.prefix.startsWith(url.prefix()));
  }

  /// `NewerNoncurrentVersions` would keep an object's only version forever.
  private boolean expiresVersions(LifecycleRule rule) {
    var expiration = rule.noncurrentVersionExpiration();
    Filter filter = Filter.of(rule);
    return expiration != null
        && Objects.requireNonNullElse(expiration.newerNoncurrentVersions(), 0) == 0
        && !filter.hasTags
        && !filter.hasSizes
        && url.prefix().startsWith(filter.prefix);
  }

  /// The conditions of a rule. Barnabas's objects have no tags.
  private record Filter(String prefix, boolean hasTags, boolean hasSizes) {
    // Older rules have their prefix outside of a filter.
    @SuppressWarnings("deprecation")
    static Filter of(LifecycleRule rule) {
      LifecycleRuleFilter filter = rule.filter();
      if (filter == null) {
        return new Filter(Objects.toString(rule.prefix(), ""), false, false);
      }
      var all = filter.and();
      return all == null
          ? new Filter(
              Objects.toString(filter.prefix(), ""),
              filter.tag() != null,
              limits(filter.objectSizeGreaterThan(), filter.objectSizeLessThan()))
          : new Filter(
              Objects.toString(all.prefix(), ""),
              !all.tags().isEmpty(),
              limits(all.objectSizeGreaterThan(), all.objectSizeLessThan()));
    }

    private static boolean limits(@Nullable Long above, @Nullable Long below) {
      return Stream.of(above, below).anyMatch(size -> size != null && size > 0);
    }
  }
}
