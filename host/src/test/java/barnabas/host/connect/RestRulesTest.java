package barnabas.host.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.acl.Operation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestRulesTest {

  @ParameterizedTest
  @CsvSource({
    "GET, /connectors, false, DESCRIBE_CONFIGS",
    "GET, /connectors/a/tasks, true, DESCRIBE_CONFIGS",
    "GET, /health, false, nothing",
    "GET, /health/../connectors, false, DESCRIBE_CONFIGS",
    "DELETE, /connectors/a, true, ALTER_CONFIGS",
    "PUT, /connector-plugins/a/config/validate, false, ALTER_CONFIGS",
    "POST, /connectors/a/tasks, false, ALTER_CONFIGS",
    "POST, /connectors/a/tasks, true, nothing",
    "PUT, /connectors/a%20b/fence, true, nothing",
    "POST, /connectors/a/tasks/0/restart, true, ALTER_CONFIGS",
    "POST, /connectors/../tasks, true, ALTER_CONFIGS",
    "POST, /connectors/;/tasks, true, ALTER_CONFIGS",
  })
  void onlyHealthAndTheWorkersSignedRequestsNeedNoRight(
      String method, String path, boolean signed, String right) {
    Operation need = RestRules.need(method, path, signed);

    assertThat(need == null ? "nothing" : need.name()).isEqualTo(right);
  }
}
