package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WriterGroupTest {
  @Test
  void eachTableHasOneWriterAndEachWriterItsShare() {
    List<String> writers = List.of("1", "2", "3");
    Set<String> topics = Set.of("a", "b", "c", "d", "e", "f");

    var shares = writers.stream().map(each -> WriterGroup.owned(each, writers, topics)).toList();

    assertThat(shares).allMatch(share -> share.size() == 2);
    assertThat(shares.stream().flatMap(Set::stream)).hasSameElementsAs(topics);
  }
}
