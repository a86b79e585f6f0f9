package barnabas.broker.api.access;

import static barnabas.metadata.acl.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.AclFilter;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.wire.DescribeAclsResponse.AclDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Proves that a description loses no ACL and repeats no pattern.
class DescribedAclsTest {
  @Test
  void eachPatternIsListedOnceWithAllItsAcls() {
    Acls acls =
        Acls.of(
            List.of(
                acl(ResourcePattern.prefixed(TOPIC, "b"), "User:x"),
                acl(ResourcePattern.literal(TOPIC, "a"), "User:x"),
                acl(ResourcePattern.literal(TOPIC, "b"), "User:y"),
                acl(ResourcePattern.literal(TOPIC, "a"), "User:y"),
                acl(ResourcePattern.prefixed(TOPIC, "b"), "User:z")));

    var described = new DescribedAcls(acls.matching(AclFilter.ALL));

    assertThat(described)
        .map(
            one -> one.resourceName() + one.acls().stream().map(AclDescription::principal).toList())
        .containsExactly("a[User:x, User:y]", "b[User:y]", "b[User:x, User:z]");
    assertThat(new DescribedAcls(List.of())).isEmpty();
  }

  private static Acl acl(ResourcePattern pattern, String principal) {
    return new Acl(pattern, principal, Acl.ANY_HOST, Operation.READ, Permission.ALLOW);
  }
}
