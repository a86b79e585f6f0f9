package barnabas.sql.engine;

import barnabas.record.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Converts record headers to and from a value that [Packed] can encode: a list of key-value pairs.
public final class PackedHeaders {
  private PackedHeaders() {}

  public static List<?> of(List<Header> headers) {
    return headers.isEmpty()
        ? List.of()
        : headers.stream().map(each -> Arrays.asList(each.key(), each.value())).toList();
  }

  /// The headers in a result of [#of].
  public static List<Header> headers(List<?> pairs) {
    List<Header> headers = new ArrayList<>();
    for (Object header : pairs) {
      List<?> pair = (List<?>) header;
      headers.add(new Header((String) pair.get(0), (ByteBuffer) pair.get(1)));
    }
    return headers;
  }
}
