package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouterTest {
  private final Router<String> router = new Router<>("no such path");

  RouterTest() {
    List.of("GET /", "GET topics/{topic}", "PUT topics/{topic}", "GET status/{*}")
        .forEach(route -> router.add(route, route));
  }

  @Test
  void aVariableIsDecodedAfterThePathIsSplit() {
    assertThat(match("PUT", "/topics/a%2Fb+c/").variables()).isEqualTo(Map.of("topic", "a/b+c"));
    assertThat(match("GET", "/status/a/b").variables()).isEqualTo(Map.of("*", "a/b"));
  }

  @Test
  void headIsRoutedAsGet() {
    assertThat(match("HEAD", "/").target()).isEqualTo("GET /");
  }

  @Test
  void aWrongPathMethodOrEscapeHasItsStatus() {
    assertThatThrownBy(() -> match("GET", "/topics/a/b"))
        .hasFieldOrPropertyWithValue("status", 404);
    assertThatThrownBy(() -> match("POST", "/topics/a"))
        .hasMessageContaining("GET, PUT")
        .hasFieldOrPropertyWithValue("status", 405);
    assertThatThrownBy(() -> match("GET", "/topics/%x")).hasFieldOrPropertyWithValue("status", 400);
  }

  private Router.Match<String> match(String method, String path) {
    return router.match(method, Router.segments(path));
  }
}
