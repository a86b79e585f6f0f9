package barnabas.connect.worker;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;

/// Refuses a new connector with an overlong name. Connect would store it, and then end at every
/// start, since its assignments have strings of 32,767 bytes at most.
final class NameLimit implements ContainerRequestFilter {
  /// Short enough for a URL too, without which a connector can't be removed.
  static final int LETTERS_MAX = 500;

  private static final ObjectMapper JSON = new ObjectMapper();

  @Override
  public void filter(ContainerRequestContext request) throws IOException {
    if (!request.getMethod().equals("POST")) {
      return;
    }
    // The broker has bounded it.
    byte[] body = request.getEntityStream().readAllBytes();
    request.setEntityStream(new ByteArrayInputStream(body));
    if (isTooLong(body)) {
      String words = "a connector's name has at most " + LETTERS_MAX + " characters";
      request.abortWith(
          Response.status(Response.Status.BAD_REQUEST)
              .type(MediaType.APPLICATION_JSON_TYPE)
              .entity(Map.of("error_code", 400, "message", words))
              .build());
    }
  }

  static boolean isTooLong(byte[] body) throws IOException {
    try {
      return JSON.readTree(body).path("name").asText().length() > LETTERS_MAX;
    } catch (JacksonException _) {
      // Connect refuses it in its own words.
      return false;
    }
  }
}
