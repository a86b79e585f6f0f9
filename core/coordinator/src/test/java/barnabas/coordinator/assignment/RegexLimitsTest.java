package barnabas.coordinator.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.transaction.TransactionFilter;
import barnabas.metadata.image.ClusterImage;
import barnabas.wire.ListTransactionsRequest;
import com.google.re2j.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests regular expressions that could exhaust the broker's heap or stack, or block a loop.
class RegexLimitsTest {
  private final ClusterTopics topics = new ClusterTopics(ClusterImage.EMPTY, null, _ -> 0);

  static Stream<String> costly() {
    return Stream.of(
        "((a{1000}){1000}){1000}",
        "((a?){100}){100}",
        "(a{1000,}){1,1000}",
        "a{1000}(?i){1000}",
        "a{1000}\\Q\\E{1000}",
        "(a{1000}[(][](][^](][[:alpha:](]\\(\\Q(\\E){1000}",
        "[+-[:alpha:](a{1000}){1000}]",
        "^{1000}".repeat(10),
        "(".repeat(2_000) + ")".repeat(2_000),
        "\\pL".repeat(1_000),
        "(?i)\\x{1c80}",
        "(?si:[a-" + Character.toString(0x2000) + "])");
  }

  static Stream<String> harmless() {
    return Stream.of(
        "(?i)FLIGHTS-\\d+|zürich",
        "[\\pL0-9._-]{1,249}",
        ".{0,1000}",
        "(a?){900}flights-7",
        "[" + "a-z".repeat(3_000) + "]+-7",
        "flights-7|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}",
        IntStream.range(0, 800).mapToObj(i -> "flights-" + i).collect(Collectors.joining("|")));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("costly")
  void aCostlyOneIsRefusedForTopicsAndForTransactions(String regex) {
    var request = ListTransactionsRequest.DEFAULT.withTransactionalIdPattern(regex);

    assertThat(topics.faultOf(regex)).startsWith("it ");
    assertThat(TransactionFilter.of(request)).isNull();
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("harmless")
  void othersAreTakenAndMatch(String regex) {
    assertThat(topics.faultOf(regex)).isNull();
    assertThat(Pattern.matches(regex, "flights-7")).isTrue();
  }
}
