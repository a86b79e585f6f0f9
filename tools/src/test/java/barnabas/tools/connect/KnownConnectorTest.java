package barnabas.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownConnectorTest {
  @Test
  void theConnectorTestsNameEveryPluginAndLibraryOfAShortName() throws IOException {
    var tests = new StringBuilder();
    try (Stream<Path> files =
        Files.list(Path.of("../workshop/compat/src/test/java/barnabas/compat/connect"))) {
      for (Path file : files.toList()) {
        tests.append(Files.readString(file));
      }
    }
    String text =
        tests.toString().replace("Shop.PLUGIN + \"", "io.debezium:debezium-connector-postgres:");

    for (KnownConnector each : KnownConnector.ALL) {
      Stream.of(List.of(each.plugin()), each.with(), each.without())
          .flatMap(List::stream)
          .forEach(library -> assertThat(text.contains(library)).as(library).isTrue());
    }
  }

  @Test
  void aGivenDriverIsNotLeftOut() {
    var options = new PluginOptions();
    options.with.add("com.mysql:mysql-connector-j:9.4.0");

    String plugin = options.plugin("JDBC-sink").toString();

    assertThat(plugin)
        .contains(
            "debezium-connector-jdbc:3.6.0.Final", "hibernate-agroal:7.2.19.Final", "ojdbc11");
    assertThat(plugin).containsOnlyOnce("mysql-connector-j");
  }
}
