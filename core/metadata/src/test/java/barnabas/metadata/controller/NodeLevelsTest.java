package barnabas.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.MetadataCluster;
import barnabas.metadata.command.UpdateFeatures;
import barnabas.metadata.command.UpdateFeatures.Allowed;
import barnabas.metadata.command.UpdateFeatures.Update;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Two releases in one quorum, whose nodes are no brokers and so register nothing.
class NodeLevelsTest {
  private static final Map<String, String> OLD = Map.of(Features.LEVEL_MAX_KEY, "1");
  private static final Map<String, String> NEW = Map.of();

  private MetadataCluster houses;

  @Test
  void aNewClusterBeginsAtTheLevelThatAllKnow() {
    houses = new MetadataCluster(3, id -> id == 3 ? OLD : NEW);
    assertThat(level()).isEqualTo(1);

    houses = new MetadataCluster(3);
    assertThat(level()).isEqualTo(Features.HIGHEST_LEVEL);
  }

  @Test
  void theLevelRisesOnlyWhenAskedForAndEveryControllerIsKnownToHaveIt() {
    houses = new MetadataCluster(3, _ -> OLD);
    restart(1, NEW);
    restart(2, NEW);
    assertThat(raise().message()).contains("Node 3 only supports versions 0-1");

    kill(3);
    assertThat(raise().message()).contains("Controller 3 is down");

    restart(3, NEW);
    restart(houses.house(1).metadata.controllerId(), NEW);
    assertThat(level()).isEqualTo(1);
    assertThat(raise()).isEqualTo(Verdict.NONE);
    assertThat(level()).isEqualTo(Features.HIGHEST_LEVEL);
  }

  @Test
  void aReleaseThatIsTooOldIsPartOfNoMajority() {
    houses = new MetadataCluster(3);

    restart(3, OLD);
    assertThat(houses.house(1).links.levels()).containsOnlyKeys(1, 2);
    kill(2);

    assertThat(houses.house(1).metadata.controllerId()).isEqualTo(-1);
  }

  @Test
  void aNodeOnItsOwnRisesUnaskedAndThenRefusesTheOldRelease() {
    houses = new MetadataCluster(1, _ -> OLD).brokers(1);
    assertThat(level()).isEqualTo(1);

    restart(1, NEW);
    assertThat(level()).isEqualTo(Features.HIGHEST_LEVEL);

    restart(1, OLD);
    assertThat(houses.house(1).failures).singleElement().asString().contains("too old");
  }

  private void kill(int id) {
    houses.machine(id).kill();
    houses.world.runFor(5_000);
  }

  private void restart(int id, Map<String, String> release) {
    kill(id);
    houses.start(id, release);
    houses.world.runFor(5_000);
  }

  private int level() {
    return Features.level(houses.house(1).image(), Features.BARNABAS_VERSION);
  }

  private Verdict raise() {
    var update = new Update(Features.BARNABAS_VERSION, Features.HIGHEST_LEVEL, Allowed.UPGRADE);
    return houses.answer(houses.house(1), new UpdateFeatures(List.of(update), false));
  }
}
