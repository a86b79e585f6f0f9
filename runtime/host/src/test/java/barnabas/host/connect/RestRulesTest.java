package barnabas.host.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.HttpAccess.Need;
import barnabas.host.http.HostCheck;
import com.sun.net.httpserver.Headers;
import java.util.Set;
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
    Need need = RestRules.need(method, path, signed);

    assertThat(need == null ? "nothing" : need.operation().name()).isEqualTo(right);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8083, false",
    "127.0.0.1, false",
    "[::1]:8083, false",
    "Laptop:8083, false",
    "localhost.example.org:8083, true",
    "127.0.0.1.example.org, true"
  })
  void aNameThatIsNotThisMachinesIsForeign(String header, boolean foreign) {
    Headers headers = Headers.of("Host", header);

    assertThat(new HostCheck(Set.of("laptop")).admit(headers, true)).isEqualTo(!foreign);
  }

  @ParameterizedTest
  @CsvSource({
    "POST, https://example.org, , true",
    "POST, null, text/plain, true",
    "POST, https://example.org, application/json; charset=utf-8, false",
    "POST, , , false",
    "GET, https://example.org, , false"
  })
  void aWebPageCantPostWithoutItsBrowserAskingFirst(
      String method, String origin, String contentType, boolean unasked) {
    assertThat(RestRules.isUnasked(method, origin, contentType)).isEqualTo(unasked);
  }
}
