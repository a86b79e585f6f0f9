package barnabas.admin.text;

import barnabas.process.text.Utf8Input;
import barnabas.schemas.format.SchemaType;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads the text of schema files, and formats schemas for people.
public final class SchemaText {
  /// Keeps the digits of numbers.
  public static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  public static final ObjectWriter INDENTED =
      JSON.writer(
          new DefaultPrettyPrinter(
                  Separators.createDefaultInstance()
                      .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                      .withObjectEmptySeparator("")
                      .withArrayEmptySeparator(""))
              .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE));

  /// More than registries accept.
  private static final int FILE_BYTES_MAX = 16 << 20;

  private SchemaText() {}

  /// A file in any Unicode encoding, with line feeds as its line ends.
  public static String read(Path file) {
    try (InputStream in = new Utf8Input(Files.newInputStream(file), true)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new ToolFailure("is larger than " + (FILE_BYTES_MAX >> 20) + " MiB");
      }
      String text = Utf8.text(ByteBuffer.wrap(bytes));
      if (text == null) {
        throw new ToolFailure(
            "is not UTF-8; convert it, such as with iconv -f WINDOWS-1252 -t UTF-8");
      }
      return text.replaceAll("\r+\n|\r", "\n");
    } catch (FileSystemException e) {
      throw new UncheckedIOException(e);
    } catch (IOException | ToolFailure e) {
      throw new ToolFailure(file + ": " + e.getMessage());
    }
  }

  /// A schema on several lines. Text that is not strict JSON stays as it is.
  public static String readable(String type, String text) {
    if (type.equals(SchemaType.PROTOBUF.name())) {
      return text.stripTrailing();
    }
    try {
      return INDENTED.writeValueAsString(JSON.readTree(text));
    } catch (JsonProcessingException notStrict) {
      return text.stripTrailing();
    }
  }
}
