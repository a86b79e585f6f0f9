package barnabas.schemas.protobuf;

import static barnabas.schemas.format.Samples.repeat;
import static barnabas.schemas.format.Samples.source;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ProtobufSchemaTest {
  private static final String ORDER =
      """
      syntax = "proto3";
      package shop;

      import "google/protobuf/timestamp.proto";
      import "confluent/meta.proto";
      import public "google/type/money.proto";

      option java_package = "com.é";

      message Order {
        option deprecated = true;
        reserved 20 to max;
        reserved "old";
        optional string note = 9 [json_name = "n"];
        oneof payment {
          string card = 2;
          .google.type.Money cash = 1;
        }
        map<string, .shop.Order.Line> lines_by_id = 3;
        repeated int32 counts = 4 [packed = false];
        bytes price = 5 [(confluent.field_meta) = { params { key: "precision" value: "8" } params { key: "scale" value: "2" } tags: "PII" }];
        .google.protobuf.Timestamp at = 6 [(not.imported) = { a: [1, "x"] }];
        message Line {
          .shop.State state = 1;
        }
      }

      enum State {
        option allow_alias = true;
        reserved 5 to max;
        NEW = 0;
        OPEN = 0 [deprecated = true];
        LOST = -1;
      }

      service Shop {
        rpc Watch(.shop.Order) returns (stream .shop.Order.Line) {
          option deprecated = true;
        }
      }
      """;

  /// Proto3, unless the text has a required field or its own syntax.
  static ProtobufSchema proto(String text, String... imports) {
    String full =
        text.contains("syntax") || text.contains("required") ? text : "syntax = 'proto3';" + text;
    return ProtobufSchema.parse(source(SchemaType.PROTOBUF, full, imports));
  }

  private static ProtobufSchema parse(String text) {
    return ProtobufSchema.parse(new SchemaSource(SchemaType.PROTOBUF, text));
  }

  @Test
  void aTextAndItsDescriptorHaveTheSameCanonicalText() {
    ProtobufSchema schema = parse(ORDER);

    assertThat(schema.canonicalText()).isEqualTo(ORDER);
    assertThat(parse(schema.base64Descriptor()).canonicalText()).isEqualTo(ORDER);
    assertThat(parse(schema.normalizedText()).normalizedText()).isEqualTo(schema.normalizedText());
  }

  @Test
  void commentsLineEndsAndRelativeNamesDoNotMatter() {
    String text =
        "\uFEFF// it's {\n"
            + ORDER
                .replace(".shop.", "")
                .replace(" .google", " google")
                .replace("= 2;", "= 2; /* a */ /* b */")
                .replace("\n", "\r\n");

    assertThat(parse(text).canonicalText()).isEqualTo(ORDER);
  }

  @Test
  void descriptorsOfProtocSurviveTheWayThroughText() {
    for (var file : List.of(TypeProto.getDescriptor(), StructProto.getDescriptor())) {
      FileDescriptorProto result = ProtobufSchema.of(file.toProto()).descriptor().toProto();

      assertThat(result.toString().replaceAll(" *json_name.*\n", ""))
          .isEqualTo(
              file.toProto().toBuilder()
                  .setName("default")
                  .build()
                  .toString()
                  .replaceAll(" *json_name.*\n", ""));
    }
    String text = ProtobufSchema.of(DescriptorProtos.getDescriptor().toProto()).canonicalText();
    assertThat(parse(text).canonicalText()).isEqualTo(text);
  }

  @Test
  void proto2HasDefaultsExtensionsAndCustomOptions() {
    ProtobufSchema schema =
        parse(
            """
            package p;
            import "google/protobuf/descriptor.proto";
            extend google.protobuf.FieldOptions { optional Rule rule = 5000; repeated bytes tag = 5001; }
            message Rule { optional int32 min = 1; optional int32 max = 2; extensions 10 to 20; }
            message M {
              required int32 a = 1 [default = 0x10, (rule).min = 1, (rule).max = 2];
              optional bytes b = 2 [default = "\\377\\"", (tag) = "\\377"];
              optional string c = 3 [default = "\\303\\251\\n"];
              optional double d = 4 [default = -inf];
              extend Rule { optional uint64 e = 10 [default = 18446744073709551615]; }
            }""");

    assertThat(schema.canonicalText())
        .contains(
            "required int32 a = 1 [default = 16, (p.rule) = { min: 1 max: 2 }];",
            "[default = \"é\\n\"]",
            "[default = -inf]",
            "extend .p.Rule {",
            "18446744073709551615");
    assertThat(parse(schema.base64Descriptor()).canonicalText()).isEqualTo(schema.canonicalText());
  }

  @Test
  void normalizationSortsFieldsButNotMessages() {
    ProtobufSchema first = proto("message B { int32 y = 2; int32 x = 1; } message A {}");
    ProtobufSchema second = proto("message B { int32 x = 1; int32 y = 2; } message A {}");

    assertThat(first.canonicalText()).isNotEqualTo(second.canonicalText());
    assertThat(first.normalizedText()).isEqualTo(second.canonicalText());
  }

  @Test
  void aFieldsParametersAreRead() {
    Descriptor message =
        proto(
                """
                import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';
                message M { confluent.type.Decimal a = 1 [(confluent.field_meta) = {
                  params: [{ value: '8', key: 'precision' }, { value: '2', key: 'scale' }] }];
                  int32 b = 2; int32 c = 3 [deprecated = true]; }""")
            .codec(null)
            .message();

    assertThat(message.getFields().stream().map(ProtobufSchema::fieldParameters))
        .containsExactly(Map.of("precision", "8", "scale", "2"), Map.of(), Map.of());
  }

  @Test
  void importsAreTextsOrDescriptorsAndMayBePublic() {
    String base = proto("package b; message Base {}").base64Descriptor();
    String text =
        "import 'a.proto'; import 'google/type/date.proto'; message M { b.Base base = 1; }";

    ProtobufSchema schema = proto(text, "b.proto", base, "a.proto", "import public 'b.proto';");

    assertThat(
            schema
                .codec(null)
                .message()
                .getFields()
                .getFirst()
                .getMessageType()
                .getFile()
                .getName())
        .isEqualTo("b.proto");
    assertThat(ProtobufSchema.importPaths(schema.canonicalText()))
        .containsExactly("a.proto", "google/type/date.proto");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "calendar_period",
        "color",
        "date",
        "datetime",
        "dayofweek",
        "decimal",
        "expr",
        "fraction",
        "interval",
        "latlng",
        "localized_text",
        "money",
        "month",
        "phone_number",
        "postal_address",
        "quaternion",
        "timeofday"
      })
  void googlesCommonTypesAreBuiltIn(String name) {
    String path = "google/type/" + name + ".proto";

    assertThat(ProtobufSchema.isBuiltIn(path)).isTrue();
    assertThat(
            proto("import '" + path + "';").descriptor().getDependencies().getFirst().getPackage())
        .isEqualTo("google.type");
  }

  @Test
  void anImportForOptionsNeedsNoReference() {
    ProtobufSchema schema =
        proto(
            "import 'validate/validate.proto'; message M { string a = 1 [(validate.rules).string.min_len = 1]; }");

    assertThat(schema.canonicalText()).contains("validate/validate.proto", "min_len: 1");
    assertThat(parse(schema.base64Descriptor()).canonicalText()).isEqualTo(schema.canonicalText());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          message M { google.protobuf.Timestamp a = 1; } | google/protobuf/timestamp.proto
          message M { map<string, .google.type.Month> a = 1; } | google/type/month.proto
          message M { confluent.type.Decimal a = 1; } | confluent/type/decimal.proto
          message M {} service S { rpc Call(M) returns (google.protobuf.Empty); } | google/protobuf/empty.proto
          extend google.protobuf.FieldOptions { string a = 5000; } | google/protobuf/descriptor.proto
          """)
  void aBuiltInTypeGetsItsImport(String text, String path) {
    assertThat(proto(text).canonicalText())
        .isEqualTo(proto("import '" + path + "';" + text).canonicalText());
  }

  @Test
  void anImportIsNeverAFileOrCircular(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("a.proto"), "message A {}");

    assertThatThrownBy(() -> proto("import '" + file + "'; message M { A a = 1; }"))
        .hasMessageContaining("neither built in nor");
    assertThatThrownBy(() -> proto("import 'a';", "a", "import 'b';", "b", "import 'a';"))
        .hasMessageContaining("circular");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          message M { int32 a = 1 } | expected ';'
          message M { Other a = 1; } | "Other" is not defined
          message M { int32 a = 1; int32 b = 1; } | already been used
          message M { int32 a = 0; } | positive
          message M { int32 a = 536870912; } | M.a
          message M { reserved 1; int32 a = 1; } | M.a: its number or name is reserved
          message M { map<double, int32> a = 1; } | a map needs
          message M { int32 a = 1 [deprecated = 7]; } | M.a: an option's value is invalid
          message M { required group G = 1 {} } | groups are not supported
          message M { oneof o { optional .M m = 1; } } | M.m: a field in a oneof can't be optional
          message M {} /* | a comment has no end
          """)
  void aMalformedSchemaIsRefused(String text, String message) {
    assertThatThrownBy(() -> proto(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(message);
  }

  @Test
  void damagedTextsAndDescriptorsAreParsedOrRefused() {
    Random random = new Random(1);
    byte[] descriptor = parse(ORDER).descriptor().toProto().toByteArray();
    int refused = 0;
    for (int round = 0; round < 2_000; round++) {
      byte[] bytes = round % 2 == 0 ? descriptor.clone() : ORDER.getBytes(UTF_8);
      bytes[random.nextInt(bytes.length)] = bytes[random.nextInt(bytes.length)];
      String canonical;
      try {
        canonical =
            parse(
                    round % 2 == 0
                        ? Base64.getEncoder().encodeToString(bytes)
                        : new String(bytes, UTF_8))
                .canonicalText();
      } catch (InvalidSchemaException _) {
        refused++;
        continue;
      }
      assertThat(parse(canonical).canonicalText()).isEqualTo(canonical);
    }

    assertThat(refused).isBetween(1, 1_999);
  }

  @Test
  void hugeAndDeepSchemasAreRefused() {
    for (String text :
        List.of(
            "//" + "x".repeat(Limits.SCHEMA_BYTES_MAX),
            "message M {".repeat(50_000),
            "option (a) = " + "[".repeat(50_000),
            "option (a)" + ".b".repeat(50_000) + " = 1;",
            "message M { " + "map<a,".repeat(50_000),
            "package " + "p".repeat(50_000) + ";",
            repeat(40_000, "", i -> "message M" + i + " {}"))) {
      assertThatThrownBy(() -> proto(text))
          .isInstanceOf(InvalidSchemaException.class)
          .hasMessageContaining("limit");
    }
  }
}
