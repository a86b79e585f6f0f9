package barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.console.http.Binding;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Calls a console's API as one user.
///
/// @param headers names and values in turn
record ApiClient(HttpClient http, String console, List<String> headers) {
  ApiClient(String console) {
    this(HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build(), console, List.of());
  }

  /// A response.
  record Answer(int status, String text) {
    JsonNode done() {
      assertThat(status).as(text).isEqualTo(200);
      return json();
    }

    /// The error's message.
    String refused(int expected) {
      assertThat(status).as(text).isEqualTo(expected);
      return json().path("message").asText();
    }

    private JsonNode json() {
      try {
        return Binding.JSON.readTree(text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  ApiClient with(String name, String value) {
    return new ApiClient(
        http, console, Stream.concat(headers.stream(), Stream.of(name, value)).toList());
  }

  ApiClient as(String user, String password) {
    return with(
        "Authorization",
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
  }

  JsonNode get(String path) {
    return send("GET " + path, "").done();
  }

  /// @param route the method, a space and the path
  /// @param json with `'` in the place of `"`
  Answer send(String route, String json) {
    return sendExactly(route, json.replace('\'', '"'));
  }

  Answer sendExactly(String route, String body) {
    String[] parts = route.split(" ", 2);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(console + "api/v1/" + parts[1]))
            .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
    for (int i = 0; i < headers.size(); i += 2) {
      request.header(headers.get(i), headers.get(i + 1));
    }
    HttpResponse<String> response =
        http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    return new Answer(response.statusCode(), response.body());
  }

  /// Repeats a GET until its answer is as expected, since other nodes learn of a change later.
  Answer once(String path, Predicate<Answer> expected) {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      Answer answer = send("GET " + path, "");
      if (expected.test(answer)) {
        return answer;
      }
      assertThat(System.nanoTime() - deadlineNanos).as(answer.text()).isNegative();
    }
  }
}
