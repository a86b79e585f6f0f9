package barnabas.admin.facts;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the sample with all short names, as the broker's authorizer decides them.
class AclNamesTest {
  private static final UserIdentity OPERATOR = UserIdentity.withoutGroups(Principal.user("ops"));
  private static final List<String> ACL_NAMES = names(List.of("a", "*", "~"), 2);
  private static final List<String> ALL_NAMES = names(List.of("a", "*", "~", "z"), 3);

  @Test
  void aNameOfTheSampleIsHiddenExactlyIfAnyNameIs() {
    for (int seed = 0; seed < 3_000; seed++) {
      var random = new Random(seed);
      List<Acl> acls = Stream.generate(() -> acl(random)).limit(random.nextInt(5)).toList();
      Predicate<String> isHidden = hiddenBy(Acls.of(acls), random.nextBoolean());

      List<String> sample = AclNames.sample(acls.stream().map(Acl::pattern).toList());

      assertThat(sample.stream().anyMatch(isHidden))
          .as("seed %d: %s", seed, acls)
          .isEqualTo(ALL_NAMES.stream().anyMatch(isHidden));
    }
  }

  private static Predicate<String> hiddenBy(Acls acls, boolean allowsWithoutAcls) {
    var policy = new AccessPolicy(Set.of(), allowsWithoutAcls);
    return name ->
        !policy
            .decide(acls, OPERATOR, "127.0.0.1", Operation.DESCRIBE, Resource.transactionalId(name))
            .allowed();
  }

  private static Acl acl(Random random) {
    return new Acl(
        new ResourcePattern(
            ResourceType.TRANSACTIONAL_ID,
            ACL_NAMES.get(random.nextInt(ACL_NAMES.size())),
            random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED),
        random.nextInt(3) == 0 ? "User:alice" : "User:ops",
        Acl.ANY_HOST,
        Operation.DESCRIBE,
        random.nextInt(8) == 0 ? Permission.DENY : Permission.ALLOW);
  }

  private static List<String> names(List<String> characters, int lengthMax) {
    if (lengthMax == 1) {
      return characters;
    }
    Stream<String> longer =
        names(characters, lengthMax - 1).stream()
            .flatMap(name -> characters.stream().map(name::concat));
    return Stream.concat(characters.stream(), longer).toList();
  }
}
