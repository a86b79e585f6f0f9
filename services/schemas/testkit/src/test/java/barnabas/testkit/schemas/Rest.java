package barnabas.testkit.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// Sends raw requests to one node's registry.
///
/// @param headers names and values
record Rest(HttpClient http, String url, List<String> headers) {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final HttpClient PLAIN =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  record Answer(int status, String body, String contentType) {
    JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    JsonNode ok() {
      assertThat(status).as(body).isEqualTo(200);
      return json();
    }

    /// The `error_code`; 0 on success.
    int code() {
      return json().path("error_code").asInt();
    }

    String message() {
      return json().path("message").asText();
    }
  }

  Rest(String url) {
    this(PLAIN, url, List.of());
  }

  /// A record `Order` with these fields.
  static ObjectNode avro(String... fields) {
    return schema(
        "AVRO", "{'type':'record','name':'Order','fields':[" + String.join(",", fields) + "]}");
  }

  /// @param text with single quotes in place of double ones
  static ObjectNode schema(String type, String text) {
    return JSON.createObjectNode().put("schemaType", type).put("schema", text.replace('\'', '"'));
  }

  static ObjectNode json(String singleQuoted) {
    return (ObjectNode) new Answer(200, singleQuoted.replace('\'', '"'), "").json();
  }

  Rest with(String name, String value) {
    return new Rest(http, url, Stream.concat(headers.stream(), Stream.of(name, value)).toList());
  }

  Rest as(String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(UTF_8);
    return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  int register(String subject, JsonNode schema) {
    return offer(subject, schema).ok().path("id").asInt();
  }

  Answer offer(String subject, JsonNode schema) {
    return post("/subjects/" + subject + "/versions", schema);
  }

  Answer get(String path) {
    return send("GET", path, new byte[0]);
  }

  Answer delete(String path) {
    return send("DELETE", path, new byte[0]);
  }

  Answer post(String path, JsonNode body) {
    return send("POST", path, body.toString().getBytes(UTF_8));
  }

  Answer put(String path, String singleQuoted) {
    return send("PUT", path, json(singleQuoted).toString().getBytes(UTF_8));
  }

  Answer send(String method, String path, byte[] body) {
    var request =
        HttpRequest.newBuilder(URI.create(url + path))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    for (int i = 0; i < headers.size(); i += 2) {
      request.header(headers.get(i), headers.get(i + 1));
    }
    try {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Answer(
          response.statusCode(),
          response.body(),
          response.headers().firstValue("Content-Type").orElse(""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
