package barnabas.host.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.AuditSubject;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestActionTest {

  @ParameterizedTest
  @CsvSource({"201, done", "409, HTTP 409", "502, unknown", "-1, unknown"})
  void anActionHasOutcomeRequestConnectorAndClass(int status, String outcome) {
    var action = new RestAction("POST", "/connectors");

    action.answeredWith(naming("zürich", "a.B"));

    assertThat(action.withOutcome(status))
        .isEqualTo(outcome + ": POST /connectors, connector zürich, class a.B");
  }

  @Test
  void aLongNameLeavesTheClassWithinAnAuditValue() {
    var action = new RestAction("PUT", "/connectors/" + "%C3%BC".repeat(500) + "/config");

    action.answeredWith(naming("ü".repeat(500), "a.B"));

    assertThat(action.withOutcome(200)).endsWith("…, class a.B").hasSizeLessThan(1_000);
  }

  private static HttpHeaders naming(String connector, String className) {
    return HttpHeaders.of(
        Map.of(AuditSubject.HEADER, List.of(AuditSubject.encode(connector, className))),
        (_, _) -> true);
  }
}
