package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpRulesTest {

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
    Map<String, String> headers = Map.of("Host", header);

    assertThat(new HttpRules(Set.of("laptop"), true).admitsHost(headers::get)).isEqualTo(!foreign);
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
    Map<String, String> headers = new HashMap<>();
    headers.put("Origin", origin);
    headers.put("Content-Type", contentType);

    assertThat(HttpRules.isCrossSitePost(method, headers::get, "application/json"))
        .isEqualTo(unasked);
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKA-1:9404, Origin, true, true",
    "[::1]:9404, Origin, true, true",
    "10.1.2.3:9404, Origin, false, true",
    "kafka.svc:9404, Accept, false, true",
    "host.docker.internal:9404, X-Prometheus-Scrape-Timeout-Seconds, true, true",
    "page.example, Accept, true, false",
    "page.example, Accept-Language, false, false",
    "page.example, Origin, false, false"
  })
  void scrapersMayUseAnyNameAndBrowsersMayNot(
      String host, String header, boolean toLoopback, boolean admitted) {
    Map<String, String> headers = Map.of("Host", host, header, "1");

    assertThat(new HttpRules(Set.of("kafka-1"), toLoopback).admitsScrape(headers::get))
        .isEqualTo(admitted);
  }

  @Test
  void prometheusHeaderDoesNotOpenOtherEndpoints() {
    Map<String, String> headers =
        Map.of("Host", "page.example", "X-Prometheus-Scrape-Timeout-Seconds", "1");

    assertThat(new HttpRules(Set.of(), true).admitsHost(headers::get)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "Basic YTpi, a:b",
    "basic  YTpi, a:b",
    "Basic !, ''",
    "Bearer t, bearer:t",
    "Digest YTpi, ''"
  })
  void onlyAWellFormedBasicOrBearerHeaderHasCredentials(String header, String credentials) {
    String[] pair = credentials.split(":", 2);

    assertThat(Credentials.parse(header))
        .isEqualTo(pair.length == 2 ? Credentials.of(pair[0], pair[1]) : Credentials.NONE);
  }

  @Test
  void theFetchOfNodeIsNoBrowser() {
    var rules = new HttpRules(Set.of(), false);
    var headers =
        new HashMap<>(Map.of("Host", "barnabas.svc", "Accept-Language", "*", "User-Agent", "node"));
    assertThat(rules.admitsHost(headers::get)).isFalse();

    headers.put("Sec-Fetch-Mode", "cors");

    assertThat(rules.admitsHost(headers::get)).isTrue();
  }
}
