package barnabas.tools.output;

import barnabas.admin.text.ToolFailure;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses JSON into maps, lists, strings, booleans, null, and [BigDecimal]s that keep all their
/// digits. A file may have comments: `//`, `#` and `/* */`.
public final class JsonText {
  /// Callers limit the size of the input, so only the depth is limited here.
  private static final JsonFactory STRICT =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(100)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final JsonFactory WITH_COMMENTS =
      new JsonFactoryBuilder(STRICT)
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
          .build();

  /// Written out, such a number could fill the heap.
  private static final Pattern LONG_EXPONENT = Pattern.compile("[eE][+-]?0*[1-9]\\d{3}");

  /// The parts of Jackson's messages that name its own API, or quote what may be a password.
  private static final Pattern NOT_FOR_USERS =
      Pattern.compile(
          "(?<=^Unrecognized token) '[^']*'|, from `.*`|[:,] enable `.*"
              + "| \\((start marker|for \\w+ starting|not recognized|consider enabling).*");

  /// @throws ToolFailure with the position and the cause, unless the text is exactly one value
  public static @Nullable Object read(String text) {
    return parse(null, text);
  }

  /// @throws ToolFailure with the file, the line, the column and the cause
  public static @Nullable Object readFile(Path file, String text) {
    return parse(file, text);
  }

  /// Whether a file's text begins, after any comments, with an object or a list of objects.
  public static boolean isDocument(String text) {
    try (JsonParser in = WITH_COMMENTS.createParser(text)) {
      JsonToken first = in.nextToken();
      return (first == JsonToken.START_ARRAY ? in.nextToken() : first) == JsonToken.START_OBJECT;
    } catch (IOException otherFormat) {
      return false;
    }
  }

  private static @Nullable Object parse(@Nullable Path file, String text) {
    try (JsonParser in = (file == null ? STRICT : WITH_COMMENTS).createParser(text)) {
      try {
        in.nextToken();
        Object value = value(in);
        if (in.nextToken() != null) {
          throw new JsonParseException(in, "more than one value", in.currentTokenLocation());
        }
        return value;
      } catch (JsonProcessingException e) {
        throw failure(file, text, in, e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object value(JsonParser in) throws IOException {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        var object = new LinkedHashMap<String, @Nullable Object>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          object.put(name, value(in));
        }
        yield object;
      }
      case START_ARRAY -> {
        var list = new ArrayList<@Nullable Object>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          list.add(value(in));
        }
        yield list;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> {
        if (LONG_EXPONENT.matcher(in.getText()).find()) {
          throw new JsonParseException(in, "exponent above 999", in.currentTokenLocation());
        }
        // A BigDecimal has no negative zero.
        yield in.getText().equals("-0.0") ? (Object) (-0.0) : new BigDecimal(in.getText());
      }
      case VALUE_STRING -> in.getText();
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      case VALUE_NULL -> null;
      case null, default -> throw new JsonParseException(in, "expected a value");
    };
  }

  private static ToolFailure failure(
      @Nullable Path file, String text, JsonParser in, JsonProcessingException e) {
    int at =
        (int) (e.getLocation() == null ? in.currentLocation() : e.getLocation()).getCharOffset();
    String before = text.substring(0, Math.min(at, text.length())).stripTrailing();
    String cause = NOT_FOR_USERS.matcher(e.getOriginalMessage()).replaceAll("");
    if (in.getParsingContext().inRoot() && in.getParsingContext().getEntryCount() > 1) {
      cause = "more than one value";
    } else if (before.endsWith(",") && (text.startsWith("}", at) || text.startsWith("]", at))) {
      cause = "JSON allows no comma before '" + text.charAt(at) + "'";
      at = before.length() - 1;
    }
    if (file == null) {
      return new ToolFailure("is not valid JSON at character " + (at + 1) + ": " + cause);
    }
    long line = text.chars().limit(at).filter(each -> each == '\n').count() + 1;
    int column = at - text.lastIndexOf('\n', at - 1);
    return new ToolFailure("%s, line %d, column %d: %s".formatted(file, line, column, cause));
  }

  private JsonText() {}
}
