package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.engine.Job;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.junit.jupiter.api.Test;

/// Pins the identifiers by which Flink finds state in the checkpoints of released versions.
class StatesTest {
  @Test
  void operatorsKeepTheirIdsAndKeyGroups() {
    Configuration configuration = Configurations.of(Path.of("/unused"), Map.of());
    var recipe = new Recipe(new Job("Q", List.of(), true, List.of()), Map.of(), false);

    JobGraph graph = Graph.of(recipe, 2, configuration, CheckpointFolder.of(configuration, "Q"));

    assertThat(graph.getVertices()).extracting(JobVertex::getMaxParallelism).containsOnly(128);
    assertThat(graph.getVertices())
        .flatExtracting(JobVertex::getOperatorIDs)
        .extracting(ids -> ids.getUserDefinedOperatorUid() + " " + ids.getGeneratedOperatorID())
        .containsExactlyInAnyOrder(
            "start 129c1648ef4e9b99b4ec9ad6a5d27f98",
            "intake 94495ddd7edd8550eab4fa45924a09ff",
            "stage-0 436329437a8879c98af1164c98be1379",
            "stage-1 594a021f0825c632a7f2a4022c6da5c2",
            "sink 2e588ce1c86a9d46e2e85186773ce4fd");
  }

  @Test
  void statesKeepTheirNamesAndTypes() {
    assertThat(States.WAKES).isEqualTo("wakes");
    assertThat(States.positions().getName()).isEqualTo("positions");
    assertThat(States.positions().getElementSerializer()).isEqualTo(StringSerializer.INSTANCE);
    assertThat(States.watermarks().getName()).isEqualTo("watermarks");
    assertThat(States.watermarks().getElementSerializer()).isEqualTo(LongSerializer.INSTANCE);
    assertThat(States.slots().getName()).isEqualTo("slots");
    assertThat(States.slots().getKeySerializer()).isEqualTo(StringSerializer.INSTANCE);
    assertThat(States.slots().getValueSerializer())
        .isEqualTo(BytePrimitiveArraySerializer.INSTANCE);
  }

  @Test
  void keysAndSlotsHaveALetterForEachByte() {
    assertThat(StageOperator.text(new byte[] {0, 65, -1}).chars()).containsExactly(0, 65, 255);
  }
}
