package barnabas.host.metrics;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the gauges and sums of a MetricsData message of OpenTelemetry's protocol, version 1. Other
/// kinds of metrics are skipped. Field numbers are those of `metrics.proto` and `common.proto`.
final class Otlp {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int CUMULATIVE = 2;
  private static final int ATTRIBUTES_MAX = 16;

  private Otlp() {}

  /// One value of a metric.
  ///
  /// @param counter whether it is a monotonic sum since the client's start
  /// @param attributes those that are text or integers
  record Point(String name, boolean counter, SortedMap<String, String> attributes, double value) {}

  /// @return false if the message is malformed, possibly after some points
  static boolean read(ByteBuffer message, Consumer<Point> points) {
    try {
      // MetricsData.resource_metrics, ResourceMetrics.scope_metrics, ScopeMetrics.metrics
      each(
          message,
          1,
          resource -> each(resource, 2, scope -> each(scope, 2, metric -> metric(metric, points))));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void metric(ByteBuffer metric, Consumer<Point> points) throws IOException {
    String name = text(metric, 1);
    if (name != null) {
      each(metric, 5, gauge -> each(gauge, 1, point -> point(name, false, point, points)));
      each(
          metric,
          7,
          sum -> {
            boolean counter = isCounter(sum);
            each(sum, 1, point -> point(name, counter, point, points));
          });
    }
  }

  private static boolean isCounter(ByteBuffer sum) throws IOException {
    boolean cumulative = false;
    boolean monotonic = false;
    CodedInputStream in = open(sum);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == tag(2, VARINT)) {
        cumulative = in.readEnum() == CUMULATIVE;
      } else if (tag == tag(3, VARINT)) {
        monotonic = in.readBool();
      } else {
        in.skipField(tag);
      }
    }
    return cumulative && monotonic;
  }

  private static void point(String name, boolean counter, ByteBuffer point, Consumer<Point> points)
      throws IOException {
    SortedMap<String, String> attributes = new TreeMap<>();
    Double value = null;
    CodedInputStream in = open(point);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == tag(4, FIXED64)) {
        value = in.readDouble();
      } else if (tag == tag(6, FIXED64)) {
        value = (double) in.readSFixed64();
      } else if (tag == tag(7, DELIMITED) && attributes.size() < ATTRIBUTES_MAX) {
        attribute(in.readByteBuffer(), attributes);
      } else {
        in.skipField(tag);
      }
    }
    if (value != null) {
      points.accept(new Point(name, counter, attributes, value));
    }
  }

  private static void attribute(ByteBuffer pair, SortedMap<String, String> attributes)
      throws IOException {
    String key = text(pair, 1);
    each(
        pair,
        2,
        any -> {
          String value = textOrInteger(any);
          if (key != null && value != null) {
            attributes.put(key, value);
          }
        });
  }

  /// The content of an AnyValue; null if it has another type. librdkafka sends node ids as
  /// integers.
  private static @Nullable String textOrInteger(ByteBuffer any) throws IOException {
    CodedInputStream in = open(any);
    return in.readTag() == tag(3, VARINT) ? Long.toString(in.readInt64()) : text(any, 1);
  }

  /// A field of text; null if the message does not have it.
  private static @Nullable String text(ByteBuffer message, int field) throws IOException {
    String text = null;
    CodedInputStream in = open(message);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == tag(field, DELIMITED)) {
        text = in.readString();
      } else {
        in.skipField(tag);
      }
    }
    return text;
  }

  /// Visits each occurrence of a field that is a message.
  private static void each(ByteBuffer message, int field, Visitor visitor) throws IOException {
    CodedInputStream in = open(message);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == tag(field, DELIMITED)) {
        visitor.visit(in.readByteBuffer());
      } else {
        in.skipField(tag);
      }
    }
  }

  private static CodedInputStream open(ByteBuffer message) {
    CodedInputStream in = CodedInputStream.newInstance(message);
    in.enableAliasing(true);
    return in;
  }

  private static int tag(int field, int wireType) {
    return field << 3 | wireType;
  }

  private interface Visitor {
    void visit(ByteBuffer message) throws IOException;
  }
}
