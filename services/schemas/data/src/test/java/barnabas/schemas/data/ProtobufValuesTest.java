package barnabas.schemas.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.schemas.Schemas;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.protobuf.ProtobufCodec;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Protobuf's values that have no standard JSON form, or that its specification forbids.
class ProtobufValuesTest {
  private static final ParsedSchema SCHEMA =
      Schemas.parse(
          new SchemaSource(
              SchemaType.PROTOBUF,
              """
              syntax = "proto3";
              import "google/protobuf/any.proto";
              import "google/protobuf/struct.proto";
              import "google/protobuf/timestamp.proto";
              import "google/type/timeofday.proto";
              message N {
                N next = 1; google.protobuf.Any any = 2; google.protobuf.Value value = 3;
                google.protobuf.Timestamp at = 4; google.type.TimeOfDay time = 5;
                map<uint32, sint64> counts = 6; repeated float ratios = 7; uint64 big = 8;
                Kind kind = 9; bytes raw = 10; bool on = 11; fixed32 small = 12; string name = 13;
                enum Kind { A = 0; B = 1; }
              }
              """));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          any { type_url: 'x/Other' value: 'ab' } | {'any':{'type_url':'x/Other','value':'YWI='}}
          any { value: 'ab' }                     | {'any':{'value':'YWI='}}
          value { number_value: nan }             | {'value':{'number_value':'NaN'}}
          value { number_value: -inf }            | {'value':{'number_value':'-Infinity'}}
          """)
  void aValueWithoutAJsonFormIsReadAsItsFields(String fields, String json) throws Exception {
    assertThat(next(fields)).isEqualTo(json.replace('\'', '"'));
  }

  @Test
  void theOtherFieldsKeepTheirJsonForm() throws Exception {
    String others =
        """
        at { seconds: 1 } counts { key: 4294967295 value: -2 } counts {} ratios: [0.1, inf]
        big: 18446744073709551615 kind: 7 raw: 'a' on: true small: 4294967295 name: 'n'
        next { kind: B value { string_value: 's' } any { type_url: 'x/N' } }
        """;

    String json = next(others + "any { type_url: 'x/Other' }");

    assertThat(json.replace("\"any\":{\"type_url\":\"x/Other\"},", "")).isEqualTo(next(others));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "at { seconds: 10 nanos: 2000000000 }",
        "at { seconds: 10 nanos: -1000 }",
        "next { at { seconds: 10 nanos: -1000 } }",
        "time { hours: 1 nanos: 1000000000 }",
        "time { hours: 1 nanos: -1000 }"
      })
  void nanosecondsOutsideASecondAreRefused(String fields) {
    assertThatThrownBy(() -> read(fields, Set.of())).hasMessageContaining("not a valid time");
    assertThatThrownBy(() -> read(fields, Set.of(DataOption.REPORT_LOSSES)))
        .hasMessageContaining("not a valid time");
  }

  private static String next(String fields) throws Exception {
    return read("next {" + fields + "}", Set.of(DataOption.REPORT_LOSSES)).getString("next");
  }

  private static Struct read(String fields, Set<DataOption> options) throws Exception {
    var codec = (ProtobufCodec) SCHEMA.codec(null);
    var message = DynamicMessage.newBuilder(codec.message());
    TextFormat.merge(fields, message);
    ByteBuffer bytes = ByteBuffer.wrap(message.build().toByteArray());
    List<Object> values = new ArrayList<>();
    new ReadReport().during(() -> values.add(DataCodec.of(SCHEMA, codec, options).read(bytes)));
    return (Struct) values.getFirst();
  }
}
