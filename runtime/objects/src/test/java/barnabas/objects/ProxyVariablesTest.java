package barnabas.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No test connects anywhere.
class ProxyVariablesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                 | https://a.example.test      | 1
          ''                 | http://a.example.test       | 2
          *                  | https://a.example.test      | 0
          example.test       | https://a.example.test      | 0
          'b, .EXAMPLE.test' | https://example.test        | 0
          *.example.test     | https://a.example.test      | 0
          ample.test         | https://a.example.test      | 1
          example.test:443   | https://example.test        | 0
          example.test:443   | https://example.test:9000   | 1
          192.0.2.0/25       | https://192.0.2.127         | 0
          192.0.2.0/25       | https://192.0.2.128         | 1
          ::1                | https://[::1]:9000          | 0
          ''                 | http://169.254.1.1          | 0
          """)
  void theSchemeAndNoProxySelectTheProxy(String exceptions, URI target, int proxyPort) {
    var proxies =
        ProxyVariables.of(
                Map.of(
                    "https_proxy", "127.0.0.1:1",
                    "HTTPS_PROXY", "127.0.0.1:9",
                    "HTTP_PROXY", "http://ann:secret@127.0.0.1:2/",
                    "NO_PROXY", exceptions))
            .orElseThrow();

    var address = (InetSocketAddress) proxies.select(target).getFirst().address();

    assertThat(address == null ? 0 : address.getPort()).isEqualTo(proxyPort);
  }

  @Test
  void anotherKindOfProxyIsRefusedWithoutItsPassword() {
    var proxies = ProxyVariables.of(Map.of("HTTPS_PROXY", "socks5://ann:secret@127.0.0.1:1"));

    assertThatThrownBy(() -> proxies.orElseThrow().select(URI.create("https://example.test")))
        .hasMessageContaining("HTTPS_PROXY must have the form")
        .hasMessageNotContaining("secret");
  }
}
