package barnabas.sql.engine;

import barnabas.record.Header;
import barnabas.sql.type.PackedReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Converts record headers to and from a value that [Packed] can encode: a list of key-value pairs.
public final class PackedHeaders {
  private static final Object[] NONE = {};

  private PackedHeaders() {}

  public static List<?> of(List<Header> headers) {
    return headers.isEmpty()
        ? List.of()
        : headers.stream().map(each -> Arrays.asList(each.key(), each.value())).toList();
  }

  /// The elements of [#of].
  public static Object[] row(List<Header> headers) {
    return headers.isEmpty() ? NONE : of(headers).toArray();
  }

  /// Reads the encoded result of [#of]. The values share the encoding's array.
  public static List<Header> read(PackedReader in) {
    int count = in.list();
    if (count == 0) {
      return List.of();
    }
    List<Header> headers = new ArrayList<>(count);
    while (headers.size() < count) {
      in.list();
      headers.add(new Header(in.text(), in.view()));
    }
    return headers;
  }
}
