package barnabas.copy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicDefinitionTest {
  private static final String DIFFERENCE = "message.timestamp.difference.max.ms";
  private static final String BEFORE = "message.timestamp.before.max.ms";
  private static final String AFTER = "message.timestamp.after.max.ms";
  private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

  @Test
  void theTimestampLimitOfAnOldBrokerAppliesInBothDirections() {
    var inherited = new HashMap<>(Map.of(DIFFERENCE, UNLIMITED));

    TopicDefinition.splitTimestampLimit(new HashMap<>(), inherited);

    assertThat(inherited).isEqualTo(Map.of(BEFORE, UNLIMITED, AFTER, UNLIMITED));
  }

  @Test
  void aDirectionKeepsItsOwnTimestampLimit() {
    var configs = new HashMap<>(Map.of(DIFFERENCE, "5"));
    var inherited = new HashMap<>(Map.of(BEFORE, UNLIMITED, AFTER, "7"));

    TopicDefinition.splitTimestampLimit(configs, inherited);

    assertThat(configs).isEqualTo(Map.of(BEFORE, "5"));
    assertThat(inherited).isEqualTo(Map.of(AFTER, "7"));
  }
}
