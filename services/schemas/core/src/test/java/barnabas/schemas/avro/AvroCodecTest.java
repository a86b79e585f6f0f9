package barnabas.schemas.avro;

import static barnabas.schemas.avro.AvroSchemaTest.avro;
import static barnabas.schemas.avro.AvroSchemaTest.doubling;
import static barnabas.schemas.avro.AvroSchemaTest.record;
import static barnabas.schemas.format.Samples.hex;
import static barnabas.schemas.format.Samples.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.PayloadCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroCodecTest {
  private static final String DECIMAL =
      "{'type':'bytes','logicalType':'decimal','precision':20,'scale':2}";
  private static final AvroSchema EVERYTHING =
      avro(
          """
          {'type':'record','name':'All','fields':[
            {'name':'i','type':'int'}, {'name':'l','type':'long'}, {'name':'f','type':'float'},
            {'name':'d','type':'double'}, {'name':'b','type':'boolean'}, {'name':'y','type':'bytes'},
            {'name':'e','type':{'type':'enum','name':'E','symbols':['A','B']}},
            {'name':'x','type':{'type':'fixed','name':'X','size':3}},
            {'name':'t','type':{'type':'long','logicalType':'timestamp-micros'}},
            {'name':'a','type':{'type':'array','items':['null','int','long','string','E','X',
              {'type':'record','name':'R','fields':[{'name':'int','type':'int'}]}]}}]}""");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['null','string'] | 'a' | 020261
          ['null','string'] | null | 00
          ['int','string'] | 1 | 0002
          ['int','long'] | {'long':1} | 0202
          ['double','string'] | 'NaN' | 02064e614e
          ['double','string'] | {'double':'NaN'} | 00000000000000f87f
          ['int',{'type':'map','values':'int'}] | {'map':{'int':1}} | 020206696e740200
          'double' | -0.0 | 0000000000000080
          'float' | 0.1 | cdcccc3d
          'long' | -9223372036854775808 | ffffffffffffffffff01
          'bytes' | 'aÿ' | 0461ff
          DECIMAL | -12.50 | 04fb1e
          DECIMAL | {'raw':''} | 00
          ['null',DECIMAL] | {'bytes':{'raw':'1234567890'}} | 021431323334353637383930
          {'type':'bytes','logicalType':'decimal','precision':1000,'scale':2} | -12.50 | 04fb1e
          {'type':'bytes','logicalType':'big-decimal'} | -12.50 | 0804fb1e04
          {'type':'bytes','logicalType':'big-decimal'} | {'raw':'n/a'} | 066e2f61
          {'type':'string','logicalType':'uuid'} | {'raw':'n/a'} | 066e2f61
          {'type':'fixed','name':'F','size':16,'logicalType':'uuid'} | '123e4567-e89b-12d3-a456-426614174000' | 123e4567e89b12d3a456426614174000
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'} | 'P1M2DT0.003S' | 010000000200000003000000
          {'type':'fixed','name':'F','size':4,'logicalType':'decimal','precision':9,'scale':8} | -0.00000001 | ffffffff
          {'type':'int','logicalType':'date'} | '1969-12-31' | 01
          {'type':'int','logicalType':'time-millis'} | '00:00:00.001' | 02
          {'type':'int','logicalType':'time-millis'} | {'raw':-1} | 01
          {'type':'long','logicalType':'timestamp-millis'} | '1969-12-31T23:59:59.999Z' | 01
          {'type':'long','logicalType':'timestamp-millis'} | '-292275055-05-16T16:47:04.192Z' | ffffffffffffffffff01
          {'type':'long','logicalType':'timestamp-nanos'} | '1970-01-01T00:00:00.000000001Z' | 02
          {'type':'long','logicalType':'local-timestamp-micros'} | '1970-01-01T00:00:00.000001' | 02
          """)
  void aValueIsConvertedBothWays(String type, String json, String bytes) {
    assertThat(field(type).toJson(hex(bytes))).isEqualTo(quoted("{'v':" + json + "}"));
    assertThat(field(type).fromJson(quoted("{'v':" + json + "}"))).isEqualTo(hex(bytes).array());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['null','string'] | {'string':'a'} | 020261
          ['null',{'type':'record','name':'a.B','fields':[]}] | {'a.B':{}} | 02
          ['int','long'] | 4294967296 | 028080808020
          ['null',{'type':'int','logicalType':'date'}] | 1 | 0202
          {'type':'long','logicalType':'timestamp-millis'} | '1970-01-01T01:00:00+01:00' | 00
          DECIMAL | {'raw':'\\u00fb\\u001e'} | 04fb1e
          DECIMAL | '7.50' | 0402ee
          DECIMAL | '0E-8' | 0200
          ['null',DECIMAL] | '7' | 020402bc
          [DECIMAL,'string'] | 'n/a' | 02066e2f61
          [DECIMAL,'string'] | '12E3' | 020831324533
          [{'type':'array','items':DECIMAL},{'type':'map','values':'int'}] | ['12E3'] | 000206124f8000
          [{'type':'record','name':'A','fields':[{'name':'w','type':DECIMAL}]},{'type':'map','values':'string'}] | {'w':'12E3'} | 02020277083132453300
          [{'type':'long','logicalType':'timestamp-millis'},'string'] | '1234-5' | 020c313233342d35
          [{'type':'int','logicalType':'date'},'string'] | '2026-12' | 020e323032362d3132
          [{'type':'int','logicalType':'date'},'string'] | '1970-01-02' | 0002
          [{'type':'int','logicalType':'date'},{'type':'long','logicalType':'timestamp-millis'}] | '1970-01-01T00:00:00Z' | 0200
          ['null',{'type':'long','logicalType':'timestamp-millis'}] | '1970-01-01 00:00' | 0200
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'} | 'PT1S' | 0000000000000000e8030000
          {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | '-12.5' | 04fb1e
          """)
  void otherSpellingsAreAccepted(String type, String json, String bytes) {
    assertThat(field(type).fromJson(quoted("{'v':" + json + "}"))).isEqualTo(hex(bytes).array());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | {'v':1,'w':2} | field w: Row has no such field
          'int' | {} | field v: it is missing
          'int' | {'v':1,'v':2} | Duplicate field
          'int' | {'v':1.5} | field v: expected an int, but found 1.5
          'int' | {'v':2147483648} | field v: expected an int
          'float' | {'v':1e39} | field v: expected a number
          'double' | {'v':1e999999999} | exceeds a limit
          ['null',{'type':'array','items':'int'}] | {'v':[1,'x']} | field v[1]: expected an int
          ['int','string'] | {'v':true} | field v: expected one of [int, string]
          {'type':'enum','name':'E','symbols':['A']} | {'v':'B'} | field v: expected one of [A]
          {'type':'long','logicalType':'timestamp-millis'} | {'v':'1970-01-01T00:00:00.0001Z'} | more precise
          {'type':'int','logicalType':'date'} | {'v':'1/2/2024'} | such as "1970-01-01"
          ['null',{'type':'int','logicalType':'date'}] | {'v':20261220} | field v: as a count since 1970
          {'type':'long','logicalType':'timestamp-millis'} | {'v':1798622442007000} | after the year 9999
          DECIMAL | {'v':1.234} | field v: 1.234 does not fit
          DECIMAL | {'v':'n/a'} | field v: expected a number
          DECIMAL | {'v':'10,5'} | field v: expected a number
          DECIMAL | {'v':'$7'} | field v: expected a number
          DECIMAL | {'v':'-'} | field v: expected a number
          DECIMAL | {'v':''} | field v: expected a number
          ['null',DECIMAL] | {'v':'n/a'} | field v: expected a number
          {'type':'bytes','logicalType':'decimal','precision':1000,'scale':2} | {'v':'n/a'} | field v: expected a number
          {'type':'bytes','logicalType':'big-decimal'} | {'v':'n/a'} | field v: expected a number
          {'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':6} | {'v':'n/a'} | field v: expected a number
          ['null',DECIMAL] | {'v':{'bytes':'NULL'}} | field v: expected a number
          {'type':'string','logicalType':'uuid'} | {'v':'n/a'} | field v: expected a UUID
          {'type':'string','logicalType':'uuid'} | {'v':'123e4567e89b12d3a456426614174000'} | field v: expected a UUID
          {'type':'int','logicalType':'time-millis'} | {'v':86400000} | field v: expected a time within a day
          {'type':'long','logicalType':'time-micros'} | {'v':-1} | field v: expected a time within a day
          {'type':'fixed','name':'F','size':16,'logicalType':'uuid'} | {'v':'not yet assigned'} | field v: expected a UUID
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'} | {'v':'three months'} | field v: expected a duration
          {'type':'fixed','name':'F','size':12,'logicalType':'duration'} | {'v':'PT0.0001S'} | range and precision
          """)
  void jsonThatDoesNotMatchIsRefused(String type, String json, String message) {
    assertThatThrownBy(() -> field(type).fromJson(quoted(json)))
        .isInstanceOf(InvalidPayloadException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | ffffffffff01 | field v: -34359738368 is out of range
          'int' | 0202 | 1 bytes follow
          'boolean' | 02 | field v: the boolean is 2
          'string' | feffffff0f | field v: the length is 2147483647 bytes
          'string' | 01 | field v: the length is -1
          'string' | 02ff | field v: the text is not UTF-8
          ['null','int'] | 04 | field v: the union index is 2
          {'type':'map','values':{'type':'array','items':'double'}} | 02 026b 02 00 | field v[k][0]: the length is 8
          {'type':'array','items':'int'} | 01 04 02 00 00 | field v: a block's size
          {'type':'array','items':'null'} | 80a8d6b907 00 | exceeds the limit of 10048 values
          'Row' | 00 | exceeds the limit of 100 levels
          """)
  void bytesThatDoNotMatchAreRefused(String type, String bytes, String message) {
    assertThatThrownBy(() -> field(type).validate(hex(bytes)))
        .isInstanceOf(InvalidPayloadException.class)
        .hasMessageContaining(message);
    assertThatThrownBy(() -> field(type).toJson(hex(bytes))).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['float','int'] | 16777217 | {'int':16777217}
          ['float','double'] | 1700000000000 | {'double':1.7E12}
          ['float','double'] | 3.141592653589793 | {'double':3.141592653589793}
          ['float','double'] | 3.14159265358979323846 | {'double':3.141592653589793}
          ['double','float'] | 3.14159265358979323846 | {'double':3.141592653589793}
          ['float','double'] | 0.1 | {'double':0.1}
          ['float','double'] | 0.5 | {'float':0.5}
          ['float','double'] | {'float':0.1} | {'float':0.1}
          ['null','float','int'] | 0.1 | {'float':0.1}
          ['double','long'] | 9007199254740993 | {'long':9007199254740993}
          ['double','long'] | 1 | {'double':1.0}
          ['double',DECIMAL] | 12345678901234567.89 | {'bytes':12345678901234567.89}
          ['double',DECIMAL] | 0.1 | {'double':0.1}
          ['float',{'type':'long','logicalType':'timestamp-millis'}] | 1700000000123 | '2023-11-14T22:13:20.123Z'
          [{'type':'map','values':['null','float']},{'type':'record','name':'R','fields':[{'name':'n','type':'int'}]}] | {'n':16777217} | {'R':{'n':16777217}}
          """)
  void aNumberGoesToTheFirstBranchThatRoundsItLeast(String type, String json, String read) {
    byte[] payload = field(type).fromJson(quoted("{'v':" + json + "}"));

    assertThat(field(type).toJson(ByteBuffer.wrap(payload)))
        .isEqualTo(quoted("{'v':" + read + "}"));
  }

  @Test
  void inAvrosOwnEncodingAStringHoldsTheBytesOfADecimal() {
    assertThat(field("['null',DECIMAL]").fromAvroJson(quoted("{'v':{'bytes':'12'}}")))
        .isEqualTo(hex("02 04 3132").array());
  }

  @Test
  void blocksWithSizesAreRead() {
    assertThat(field("{'type':'array','items':'int'}").toJson(hex("03 04 02 04 02 06 00")))
        .isEqualTo("{\"v\":[1,2,3]}");
  }

  @Test
  void missingFieldsGetTheirDefaults() {
    PayloadCodec codec =
        avro(record(
                "Row",
                "{'name':'a','type':['null','int'],'default':null},{'name':'b','default':'1','type':"
                    + DECIMAL
                    + "}"))
            .codec(null);

    assertThat(codec.toJson(ByteBuffer.wrap(codec.fromJson("{}"))))
        .isEqualTo(quoted("{'a':null,'b':0.49}"));
  }

  @Test
  void thePayloadOfTheSchemaBytesHasNoLength() {
    assertThat(avro("'bytes'").codec(null).fromJson("\"ab\"")).isEqualTo(hex("6162").array());
    assertThat(avro("'bytes'").read(hex("6162"))).isEqualTo(hex("6162"));
  }

  @Test
  void valuesThatExpandExponentiallyAreRefused() {
    String alternatives =
        record(
            "A", "{'name':'n','type':['A'," + record("B", "{'name':'n','type':['A','B']}") + "]}");
    String deep = "{\"n\":".repeat(60) + "1" + "}".repeat(60);

    assertThatThrownBy(() -> avro(doubling(60, "null")).read(hex("")))
        .hasMessageContaining("limit");
    assertThatThrownBy(() -> avro(alternatives).codec(null).fromJson(deep))
        .hasMessageContaining("limit");
    assertThatThrownBy(
            () ->
                avro(record("A", "{'name':'a','type':'A','default':{}}"))
                    .codec(null)
                    .fromJson("{}"))
        .hasMessageContaining("limit");
  }

  @Test
  void whatAvroWritesSurvivesTheWayThroughJson() throws IOException {
    PayloadCodec codec = EVERYTHING.codec(null);
    for (Object datum : new RandomData(EVERYTHING.avro(), 200, 1L)) {
      ByteBuffer payload = ByteBuffer.wrap(encode(datum));

      assertThat(encode(EVERYTHING.read(payload))).isEqualTo(payload.array());
      assertThat(codec.fromJson(codec.toJson(payload))).isEqualTo(payload.array());
      assertThat(payload.position()).isZero();
    }
  }

  @Test
  void damagedPayloadsAreReadOrRefused() throws IOException {
    Random random = new Random(1);
    int refused = 0;
    for (Object datum : new RandomData(EVERYTHING.avro(), 2_000, 1L)) {
      byte[] payload = encode(datum);
      payload[random.nextInt(payload.length)] = (byte) random.nextInt();
      try {
        EVERYTHING.codec(null).toJson(ByteBuffer.wrap(payload));
      } catch (InvalidPayloadException _) {
        refused++;
      }
    }

    assertThat(refused).isBetween(1, 1_999);
  }

  private static byte[] encode(Object datum) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new GenericDatumWriter<>(EVERYTHING.avro())
        .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
    return out.toByteArray();
  }

  private static PayloadCodec field(String type) {
    return avro(record("Row", "{'name':'v','type':" + type.replace("DECIMAL", DECIMAL) + "}"))
        .codec(null);
  }
}
