package barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Requester;
import barnabas.sim.ports.SimRandomness;
import barnabas.wire.ErrorCode;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Proves that every request can be forwarded, and that its bytes stay what other releases read.
class RequestCodecTest {
  private static final Path SHAPES = Path.of("src/test/resources/requests.txt");

  private final SimRandomness random = new SimRandomness(1);

  @Test
  void everyRequestHasAnId() {
    assertThat(RequestCodec.KINDS)
        .containsExactlyInAnyOrderElementsOf(kinds(ControllerRequest.class).toList());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(RequestCodecTest::kinds)
        : Stream.of(type);
  }

  @Test
  void requestsAndAnswersComeBackAsTheyWereWritten() throws ReflectiveOperationException {
    for (Type type : types()) {
      for (int i = 0; i < 20; i++) {
        Object value = any(type);
        assertThat(ValueCodec.decode(type, ValueCodec.encode(type, value))).isEqualTo(value);
      }
    }
  }

  @Test
  void nullsAndLongTextsAreCarried() {
    for (Object value :
        List.of(
            new ElectLeaders(true, null),
            Verdict.NONE,
            new Verdict(ErrorCode.INVALID_CONFIG, "ü".repeat(40_000)))) {
      assertThat(ValueCodec.decode(value.getClass(), ValueCodec.encode(value.getClass(), value)))
          .isEqualTo(value);
    }
  }

  @Test
  void damagedBytesAreRefusedOrAreAnotherValue() throws ReflectiveOperationException {
    for (Type type : types()) {
      for (int i = 0; i < 100; i++) {
        ByteBuffer bytes = ValueCodec.encode(type, any(type));
        if (bytes.hasRemaining()) {
          bytes.put(random.nextInt(bytes.limit()), (byte) random.nextLong());
        }
        try {
          assertThat(ValueCodec.decode(type, bytes)).isInstanceOf(ValueCodec.raw(type));
        } catch (MalformedMessageException refused) {
          assertThat(refused.getMessage()).isNotBlank();
        }
      }
    }
    assertThatThrownBy(() -> RequestCodec.decode((short) 999, ByteBuffer.allocate(0)))
        .isInstanceOf(MalformedMessageException.class);
  }

  /// Lines may be added at the end of the file. In a released line only the names of record
  /// components may change: they are not sent.
  @Test
  void theShapesAreThoseThatOtherReleasesKnow() throws IOException {
    List<String> lines = new ArrayList<>(List.of("Asker " + shape(Requester.class)));
    for (Class<?> kind : RequestCodec.KINDS) {
      lines.add(
          kind.getSimpleName() + " " + shape(kind) + " -> " + shape(RequestCodec.answerType(kind)));
    }

    assertThat(lines).containsExactlyElementsOf(Files.readAllLines(SHAPES));
  }

  private static List<Type> types() {
    List<Type> types = new ArrayList<>(RequestCodec.KINDS);
    RequestCodec.KINDS.forEach(kind -> types.add(RequestCodec.answerType(kind)));
    types.add(Requester.class);
    return types;
  }

  private static String shape(Type type) {
    Class<?> raw = ValueCodec.raw(type);
    if (raw == List.class) {
      return "[" + shape(ValueCodec.argument(type, 0)) + "]";
    } else if (raw == SortedMap.class) {
      return "{"
          + shape(ValueCodec.argument(type, 0))
          + ": "
          + shape(ValueCodec.argument(type, 1))
          + "}";
    } else if (raw.isEnum() && raw != ErrorCode.class) {
      return Stream.of(raw.getEnumConstants())
          .map(Object::toString)
          .collect(Collectors.joining("|"));
    } else if (raw.isRecord() && raw != Uuid.class) {
      return Stream.of(raw.getRecordComponents())
          .map(part -> part.getName() + " " + shape(part.getGenericType()))
          .collect(Collectors.joining(", ", "(", ")"));
    }
    return raw.getSimpleName();
  }

  private Object any(Type type) throws ReflectiveOperationException {
    Class<?> raw = ValueCodec.raw(type);
    return switch (raw.getSimpleName()) {
      case "int", "Integer" -> (int) random.nextLong();
      case "long" -> random.nextLong();
      case "short" -> (short) random.nextLong();
      case "double" -> random.nextLong() / 7.0;
      case "boolean" -> random.chance(50);
      case "String" -> "é" + random.nextInt(1000);
      case "byte[]" -> new byte[] {1, (byte) random.nextLong()};
      case "List" ->
          List.of(any(ValueCodec.argument(type, 0)), any(ValueCodec.argument(type, 0)))
              .subList(0, random.nextInt(3));
      case "SortedMap" ->
          new TreeMap<>(
              Map.of(any(ValueCodec.argument(type, 0)), any(ValueCodec.argument(type, 1))));
      default ->
          raw.isEnum()
              ? raw.getEnumConstants()[random.nextInt(raw.getEnumConstants().length)]
              : anyRecord(raw);
    };
  }

  private Object anyRecord(Class<?> type) throws ReflectiveOperationException {
    List<Object> values = new ArrayList<>();
    List<Class<?>> types = new ArrayList<>();
    for (RecordComponent part : type.getRecordComponents()) {
      values.add(any(part.getGenericType()));
      types.add(part.getType());
    }
    return type.getDeclaredConstructor(types.toArray(Class<?>[]::new))
        .newInstance(values.toArray());
  }
}
