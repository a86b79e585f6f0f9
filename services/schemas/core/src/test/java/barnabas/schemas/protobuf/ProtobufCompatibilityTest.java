package barnabas.schemas.protobuf;

import static barnabas.schemas.format.Samples.verdict;
import static barnabas.schemas.protobuf.ProtobufSchemaTest.proto;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufCompatibilityTest {
  /// The table on Confluent's page on schema evolution. Each row also covers the opposite change.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int32 a = 1; | int32 a = 1; optional string b = 2; | ok | ok
          required int32 a = 1; | required int32 a = 1; required int32 b = 2; | REQUIRED_FIELD_ADDED at M.b | REQUIRED_FIELD_REMOVED at M.b
          oneof o { int32 a = 1; } | oneof o { int32 a = 1; string b = 2; } | ok | ONEOF_FIELD_REMOVED at M.b
          int32 a = 1; | int64 a = 1; | ok | ok
          message A {} | message A {} message B {} | ok | MESSAGE_REMOVED at M.B
          """)
  void aChangeHasTheDocumentedResult(String before, String after, String backward, String forward) {
    assertThat(verdict(message(after), message(before))).isEqualTo(backward);
    assertThat(verdict(message(before), message(after))).isEqualTo(forward);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int32 a = 1; | uint64 renamed = 1; | ok
          uint32 a = 1; | bool a = 1; | ok
          sint32 a = 1; | sint64 a = 1; | ok
          string a = 1; | bytes a = 1; | ok
          fixed32 a = 1; | sfixed32 a = 1; | ok
          fixed64 a = 1; | sfixed64 a = 1; | ok
          int32 a = 1; | E a = 1; enum E { Z = 0; } | ok
          E a = 1; enum E { Z = 0; Y = 1; } | E a = 1; enum E { Z = 0; } | ok
          string a = 1; | repeated string a = 1; | ok
          int32 a = 1; | repeated int32 a = 1; | FIELD_NUMERIC_LABEL_CHANGED at M.a
          optional int32 a = 1; | repeated int32 a = 1; | FIELD_NUMERIC_LABEL_CHANGED at M.a
          repeated string a = 1; | string a = 1; | FIELD_LABEL_CHANGED at M.a
          repeated M a = 1; | M a = 1; | FIELD_LABEL_CHANGED at M.a
          M a = 1; | repeated M a = 1; | ok
          int32 a = 1; | oneof o { int32 a = 1; } | ok
          optional int32 a = 1; optional int32 b = 2; | int32 a = 1; | ok
          oneof o { int32 a = 1; } | oneof renamed { int32 a = 1; } | ok
          map<string, int32> a = 1; | map<string, int64> renamed = 1; | ok
          int32 a = 1; | sint32 a = 1; | FIELD_SCALAR_KIND_CHANGED at M.a
          int32 a = 1; | string a = 1; | FIELD_SCALAR_KIND_CHANGED at M.a
          float a = 1; | double a = 1; | FIELD_SCALAR_KIND_CHANGED at M.a
          fixed32 a = 1; | fixed64 a = 1; | FIELD_SCALAR_KIND_CHANGED at M.a
          map<string, int32> a = 1; | map<string, string> a = 1; | FIELD_SCALAR_KIND_CHANGED at M.a
          string a = 1; | M a = 1; | FIELD_KIND_CHANGED at M.a
          message N {} N a = 1; | message N {} M a = 1; | FIELD_NAMED_TYPE_CHANGED at M.a
          repeated int32 a = 1; | int32 a = 1; | FIELD_NUMERIC_LABEL_CHANGED at M.a
          int32 a = 1; int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | MULTIPLE_FIELDS_MOVED_TO_ONEOF at M.o
          oneof o { int32 a = 1; } int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | FIELD_MOVED_TO_EXISTING_ONEOF at M.b
          """)
  void aReaderNeedsTheWritersEncodings(String writer, String reader, String expected) {
    assertThat(verdict(message(reader), message(writer))).isEqualTo(expected);
  }

  @Test
  void aNewPackageIsReportedOnce() {
    assertThat(
            verdict(
                proto("package a; message M { M m = 1; }"),
                proto("package b; message M { M m = 1; }")))
        .isEqualTo("PACKAGE_CHANGED at package");
  }

  @Test
  void aChangeInAnImportedMessageIsFound() {
    String text = "import 'a.proto'; message M { x.A a = 1; }";
    String imported = "syntax = 'proto3'; package x; message A { %s v = 1; }";

    assertThat(
            verdict(
                proto(text, "a.proto", imported.formatted("int32")),
                proto(text, "a.proto", imported.formatted("string"))))
        .isEqualTo("FIELD_SCALAR_KIND_CHANGED at x.A.v");
  }

  @Test
  void importedMessagesWithDifferentNamesAreComparedByTheirFields() {
    assertThat(verdict(bill("v2", "int64"), bill("v1", "int64"))).isEqualTo("ok");
    assertThat(verdict(bill("v2", "string"), bill("v1", "int64")))
        .isEqualTo("FIELD_SCALAR_KIND_CHANGED at v2.Money.cents");
  }

  @Test
  void aTimestampIsNoDuration() {
    assertThat(
            verdict(
                proto(
                    "import 'google/protobuf/duration.proto'; message M { google.protobuf.Duration a = 1; }"),
                proto(
                    "import 'google/protobuf/timestamp.proto'; message M { google.protobuf.Timestamp a = 1; }")))
        .isEqualTo("FIELD_NAMED_TYPE_CHANGED at M.a");
  }

  /// Every pair of labels and types, with protobuf-java as the judge.
  @Test
  void anAcceptedReaderGetsAsManyValuesAsWereWritten() throws InvalidProtocolBufferException {
    List<ProtobufSchema> all =
        Stream.of(
                "int32",
                "uint64",
                "sint32",
                "fixed32",
                "sfixed64",
                "bool",
                "float",
                "double",
                "string",
                "bytes",
                "M")
            .flatMap(
                type ->
                    Stream.of("optional ", "repeated ")
                        .map(label -> message(label + type + " a = 1;")))
            .toList();
    for (ProtobufSchema writer : all) {
      FieldDescriptor written = firstField(writer);
      DynamicMessage empty = DynamicMessage.getDefaultInstance(written.getContainingType());
      Object value =
          switch (written.getJavaType()) {
            case INT -> 1;
            case LONG -> 1L;
            case FLOAT -> 1f;
            case DOUBLE -> 1d;
            case BOOLEAN -> true;
            case STRING -> "a";
            case BYTE_STRING -> ByteString.copyFromUtf8("a");
            case ENUM, MESSAGE -> empty;
          };
      byte[] bytes =
          empty.toBuilder()
              .setField(written, written.isRepeated() ? List.of(value, value) : value)
              .build()
              .toByteArray();
      for (ProtobufSchema reader : all) {
        if (verdict(reader, writer).equals("ok")) {
          FieldDescriptor read = firstField(reader);
          DynamicMessage got = DynamicMessage.parseFrom(read.getContainingType(), bytes);

          assertThat(
                  read.isRepeated() ? got.getRepeatedFieldCount(read) : got.getAllFields().size())
              .as("%s read as %s", writer.canonicalText(), reader.canonicalText())
              .isEqualTo(written.isRepeated() ? 2 : 1);
        }
      }
    }
  }

  private static FieldDescriptor firstField(ProtobufSchema schema) {
    return schema.descriptor().getMessageTypes().getFirst().getFields().getFirst();
  }

  private static ProtobufSchema bill(String moneyPackage, String type) {
    return proto(
        "import 'money.proto'; message Bill { %s.Money sum = 1; }".formatted(moneyPackage),
        "money.proto",
        "syntax = 'proto3'; package %s; message Money { %s cents = 1; }"
            .formatted(moneyPackage, type));
  }

  private static ProtobufSchema message(String body) {
    return proto("message M { " + body + " }");
  }
}
