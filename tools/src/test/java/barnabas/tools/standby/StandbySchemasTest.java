package barnabas.tools.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.backup.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StandbySchemasTest extends StandbyFixture {

  @Override
  Map<String, String> settings(String cluster) {
    return Map.of("schema.registry.listener", "127.0.0.1:0");
  }

  @Test
  void schemasKeepTheirIdsAlsoIfOnlySomeTopicsAreSelected() throws IOException {
    produceWithSchema(east, "other");
    produceWithSchema(east, "payments");
    standby(west, "follow --once --topics pay*").done();

    assertThat(west.run("consume payments --decode").done()).containsExactly("{\"payments\":17}");
    assertThat(west.run("topics list").out()).doesNotContain("other");
    promote(west);
    produceWithSchema(west, "later");
    assertThat(west.run("consume payments later --decode").done())
        .containsExactlyInAnyOrder("{\"payments\":17}", "{\"later\":17}");
  }

  private void produceWithSchema(TestCluster cluster, String topic) throws IOException {
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'%s','type':'int'}]}".formatted(topic);
    Path file = Files.writeString(folder.resolve(topic + ".avsc"), schema.replace("'", "\""));
    cluster.input("{\"" + topic + "\":17}", "produce " + topic + " --value-schema " + file).done();
  }
}
