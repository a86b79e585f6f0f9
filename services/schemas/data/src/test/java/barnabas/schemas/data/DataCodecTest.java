package barnabas.schemas.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.schemas.Schemas;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DataCodecTest {
  private static final Schema ROW =
      SchemaBuilder.struct()
          .name("shop.orders.Value")
          .optional()
          .field("id", Schema.INT32_SCHEMA)
          .build();
  private static final Schema SNAPSHOT =
      SchemaBuilder.string()
          .name("io.debezium.data.Enum")
          .version(1)
          .parameter("allowed", "true,last,false")
          .optional()
          .defaultValue("false")
          .build();
  private static final Schema ALL =
      SchemaBuilder.struct()
          .name("shop.orders.Envelope")
          .field("before", ROW)
          .field("after", ROW)
          .field("tiny", Schema.INT8_SCHEMA)
          .field("small", Schema.INT16_SCHEMA)
          .field("micros", SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp").build())
          .field("ratio", Schema.FLOAT32_SCHEMA)
          .field("real", Schema.FLOAT64_SCHEMA)
          .field("paid", Schema.BOOLEAN_SCHEMA)
          .field("snapshot", SNAPSHOT)
          .field("raw", Schema.BYTES_SCHEMA)
          .field("price", Decimal.builder(2).parameter(DataCodec.PRECISION, "10").build())
          .field("day", Date.SCHEMA)
          .field("time", Time.SCHEMA)
          .field("at", Timestamp.SCHEMA)
          .field("tags", SchemaBuilder.array(Schema.STRING_SCHEMA).build())
          .field("byName", SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.INT64_SCHEMA).build())
          .field("byId", SchemaBuilder.map(Schema.INT32_SCHEMA, ROW).build())
          .field("flags", SchemaBuilder.map(Schema.INT64_SCHEMA, Schema.BOOLEAN_SCHEMA).build())
          .build();

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void everyConnectTypeComesBackAndThePayloadMatchesItsSchema(SchemaType type) {
    Struct value = all();
    ParsedSchema schema = DataCodec.generate(type, ALL, Set.of());
    DataCodec codec = codec(schema);

    ByteBuffer payload = ByteBuffer.wrap(codec.write(value));
    Struct back = (Struct) codec.read(payload);

    schema.codec(null).validate(payload);
    for (Field field : ALL.fields()) {
      Schema read = back.schema().field(field.name()).schema();
      assertThat(read.type()).as(field.name()).isEqualTo(field.schema().type());
      assertThat(read.name()).as(field.name()).isEqualTo(field.schema().name());
      assertThat(read.parameters()).as(field.name()).isEqualTo(field.schema().parameters());
      assertThat(plain(back.get(field.name()))).as(field.name()).isEqualTo(plain(value.get(field)));
    }
    if (type != SchemaType.PROTOBUF) {
      assertThat(back.schema()).isEqualTo(ALL);
    }
  }

  @Test
  void anAvroSchemaLooksAsDebeziumsUsersKnowIt() throws JsonProcessingException {
    Schema schema =
        SchemaBuilder.struct()
            .name("shop.Envelope")
            .field("before", ROW)
            .field("after", ROW)
            .field("snapshot", SNAPSHOT)
            .field("small", Schema.INT16_SCHEMA)
            .field("price", Decimal.schema(2))
            .build();

    String text = DataCodec.generate(SchemaType.AVRO, schema, Set.of()).canonicalText();

    String expected =
        """
        {'type':'record','name':'Envelope','namespace':'shop','connect.name':'shop.Envelope','fields':[
         {'name':'before','default':null,'type':['null',{'type':'record','name':'Value',
          'namespace':'shop.orders','fields':[{'name':'id','type':'int'}],'connect.name':'shop.orders.Value'}]},
         {'name':'after','type':['null','shop.orders.Value'],'default':null},
         {'name':'snapshot','default':'false','type':[{'type':'string','connect.version':1,
          'connect.parameters':{'allowed':'true,last,false'},'connect.default':'false',
          'connect.name':'io.debezium.data.Enum'},'null']},
         {'name':'small','type':{'type':'int','connect.type':'int16'}},
         {'name':'price','type':{'type':'bytes','scale':2,'precision':64,'connect.version':1,
          'connect.parameters':{'scale':'2'},'connect.name':'org.apache.kafka.connect.data.Decimal',
          'logicalType':'decimal'}}]}
        """;
    var json = new ObjectMapper();
    assertThat(json.readTree(text)).isEqualTo(json.readTree(expected.replace('\'', '"')));
  }

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void aPrimitiveIsARecordOfItsOwn(SchemaType type) {
    Map<Schema, Object> values =
        Map.of(
            Schema.STRING_SCHEMA,
            "a",
            Schema.INT16_SCHEMA,
            (short) 7,
            Schema.BYTES_SCHEMA,
            new byte[] {1, 2});

    values.forEach(
        (schema, value) -> {
          DataCodec codec =
              codec(DataCodec.generate(type, schema, Set.of()), DataOption.UNWRAP_RECORDS);
          assertThat(codec.read(ByteBuffer.wrap(codec.write(value)))).isEqualTo(value);
        });
  }

  @Test
  void avroUnionsEnumsAndFixedTypesAreReadAndWritten() {
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            """
            {'type':'record','name':'R','fields':[
             {'name':'u','type':['null','int',{'type':'record','name':'P','fields':[{'name':'x','type':'long'}]}]},
             {'name':'e','type':{'type':'enum','name':'E','symbols':['A','B']},'default':'A'},
             {'name':'f','type':{'type':'fixed','name':'F','size':4,'logicalType':'decimal','precision':6,'scale':1}}]}
            """);
    DataCodec codec = codec(schema);
    Schema union = codec.schema().field("u").schema();
    Struct value =
        new Struct(codec.schema())
            .put(
                "u", new Struct(union).put("P", new Struct(union.field("P").schema()).put("x", 5L)))
            .put("e", "B")
            .put("f", new BigDecimal("-1.5"));

    assertThat(codec.read(ByteBuffer.wrap(codec.write(value)))).isEqualTo(value);
    assertThat(union.name()).isEqualTo("io.confluent.connect.avro.Union");
    assertThatThrownBy(() -> codec.write(value.put("e", "C")))
        .isInstanceOf(InvalidPayloadException.class)
        .hasMessageContaining("field e: C is not a symbol");
    assertThat(
            DataCodec.generate(SchemaType.AVRO, codec.schema(), Set.of(DataOption.FULL_NAMES))
                .canonicalText())
        .contains("\"symbols\":[\"A\",\"B\"]", "[\"null\",\"int\",{");
  }

  @Test
  void protobufOneofsEnumsMapsAndPresenceAreReadAndWritten() {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            """
            syntax = 'proto3';
            import 'google/protobuf/wrappers.proto';
            message M {
              oneof pay { string card = 1; int64 account = 2; }
              enum E { A = 0; B = 1; }
              E e = 3;
              map<int32, string> names = 4;
              optional int32 absent = 5;
              uint32 big = 6;
              google.protobuf.StringValue note = 7;
              int32 zero = 8;
            }
            """);
    DataCodec codec = codec(schema, DataOption.UNWRAP_FIELDS);

    Object value =
        read(schema, codec, "{'account':'7','e':'B','names':{'0':''},'big':4000000000,'note':''}");

    assertThat(value)
        .hasToString("Struct{pay_0=Struct{account=7},e=B,names={0=},big=4000000000,note=,zero=0}");
    assertThat(codec.read(ByteBuffer.wrap(codec.write(value)))).isEqualTo(value);
    DataCodec again = codec(DataCodec.generate(SchemaType.PROTOBUF, codec.schema(), Set.of()));
    assertThat(again.read(ByteBuffer.wrap(again.write(value))).toString())
        .contains("pay_0=Struct{account=7}");
  }

  @Test
  void aJsonSchemaMayHaveReferencesAlternativesAndMissingProperties() {
    var imports = new LinkedHashMap<String, String>();
    imports.put(
        "pet.json",
        "{'definitions':{'cat':{'properties':{'kind':{'const':'cat'},'lives':{'type':'integer'}}}}}"
            .replace('\'', '"'));
    String text =
        """
        {'type':'object','required':['id'],'allOf':[{'properties':{'id':{'type':'integer'}}}],'properties':{
         'name':{'type':['string','null']}, 'missing':{'type':'number'}, 'any':{},
         'pet':{'oneOf':[{'type':'object','properties':{'kind':{'const':'dog'}}},{'$ref':'pet.json#/definitions/cat'}]}}}
        """;
    ParsedSchema schema =
        Schemas.parse(new SchemaSource(SchemaType.JSON, text.replace('\'', '"'), imports));
    DataCodec codec = codec(schema, DataOption.PLAIN_UNION_NAMES);

    Object value =
        read(schema, codec, "{'id':1,'name':null,'any':[1],'pet':{'kind':'cat','lives':9}}");

    assertThat(value)
        .hasToString(
            "Struct{any=[1],pet=Struct{connect_union_field_1=Struct{kind=cat,lives=9}},id=1}");
    schema.codec(null).validate(ByteBuffer.wrap(codec.write(value)));
  }

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void aTypeWithinItselfIsReadAsJson(SchemaType type) {
    ParsedSchema schema =
        parse(
            type,
            switch (type) {
              case AVRO ->
                  "{'type':'record','name':'N','fields':[{'name':'v','type':'int'},{'name':'kids','type':{'type':'array','items':'N'}}]}";
              case JSON ->
                  "{'properties':{'v':{'type':'integer'},'kids':{'type':'array','items':{'$ref':'#'}}}}";
              case PROTOBUF -> "syntax = 'proto3'; message N { int32 v = 1; repeated N kids = 2; }";
            });

    var value = (Struct) read(schema, codec(schema), "{'v':1,'kids':[{'v':2,'kids':[]}]}");

    assertThat(value.<String>getArray("kids").getFirst().replace(" ", "")).startsWith("{\"v\":2");
  }

  @Test
  void aShortSchemaThatExpandsToAHugeOneIsRefused() {
    var text = new StringBuilder("syntax = 'proto3';");
    for (int i = 0; i < 40; i++) {
      text.append("message M%d { M%d a = 1; M%d b = 2; }".formatted(i, i + 1, i + 1));
    }
    ParsedSchema schema = parse(SchemaType.PROTOBUF, text + "message M40 {}");

    assertThatThrownBy(() -> codec(schema))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("20000 types");
  }

  @ParameterizedTest
  @EnumSource(names = {"AVRO", "PROTOBUF"})
  void anInvalidNameIsRefusedUnlessItIsScrubbed(SchemaType type) {
    Schema schema =
        SchemaBuilder.struct().name("my-db.Value").field("1st name", Schema.STRING_SCHEMA).build();
    Set<DataOption> scrub = Set.of(DataOption.SCRUB_NAMES);

    DataCodec codec = codec(DataCodec.generate(type, schema, scrub), DataOption.SCRUB_NAMES);

    assertThat(codec.read(ByteBuffer.wrap(codec.write(new Struct(schema).put("1st name", "a")))))
        .hasToString("Struct{_1st_name=a}");
    assertThatThrownBy(() -> DataCodec.generate(type, schema, Set.of()))
        .hasMessageContaining("my-db.Value");
  }

  @Test
  void nullBecomesTheDefaultUnlessNullsAreKept() {
    Schema schema = SchemaBuilder.struct().field("s", SNAPSHOT).build();
    ParsedSchema avro = DataCodec.generate(SchemaType.AVRO, schema, Set.of());

    Object usual = codec(avro).read(ByteBuffer.wrap(codec(avro).write(new Struct(schema))));
    Object kept =
        codec(avro)
            .read(ByteBuffer.wrap(codec(avro, DataOption.KEEP_NULLS).write(new Struct(schema))));

    assertThat(usual).hasToString("Struct{s=false}");
    assertThat(kept).hasToString("Struct{}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'oneOf':[{'properties':{'k':{'enum':['a','c']},'x':{}}},{'properties':{'k':{'enum':['b','d']},'y':TEXT}}]} | {'k':'b','y':'kept'} | 1=Struct{k=b,y=kept}
          {'anyOf':[{'properties':{'k':TEXT}},{'properties':{'k':TEXT,'y':TEXT}}]} | {'k':'b','y':'kept'} | 1=Struct{k=b,y=kept}
          {'anyOf':[{'type':'number'},{'type':'integer'}]} | 9007199254740993 | 1=9007199254740993
          {'oneOf':[{'type':'array','items':TEXT},{'type':'array','items':{'type':'integer'}}]} | [1] | 1=[1]
          {'properties':{'k':TEXT},'anyOf':[{'properties':{'x':TEXT}},{'properties':{'y':TEXT}}]} | {'k':'b','y':'kept'} | Struct{k=b,y=kept}
          {'$ref':'#/definitions/a','properties':{'y':TEXT},'definitions':{'a':{'properties':{'k':TEXT}}}} | {'k':'b','y':'kept'} | Struct{y=kept,k=b}
          {'type':'object','properties':{},'additionalProperties':TEXT} | {'y':'kept'} | {y=kept}
          {'properties':{'a':{'allOf':[TEXT,{'maxLength':3}]},'b':{'enum':['y',null]}}} | {'a':'x','b':'y'} | Struct{a=x,b=y}
          """)
  void everyDeclaredJsonPropertyIsRead(String text, String json, String expected) {
    ParsedSchema schema = parse(SchemaType.JSON, text.replace("TEXT", "{'type':'string'}"));

    assertThat(read(schema, codec(schema), json).toString()).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.confluent.demo.P", "com.google.P"})
  void aProtobufPackageOrFieldHidesNoType(String name) {
    Schema schema =
        SchemaBuilder.struct()
            .name(name)
            .field("price", Decimal.builder(2).parameter(DataCodec.PRECISION, "10").build())
            .field("at", Timestamp.SCHEMA)
            .field("Value", ROW)
            .build();

    Schema back = codec(DataCodec.generate(SchemaType.PROTOBUF, schema, Set.of())).schema();

    assertThat(back.field("price").schema().parameters()).containsEntry(DataCodec.PRECISION, "10");
    assertThat(back.field("Value").schema().name()).isEqualTo(ROW.name());
  }

  @Test
  void anAvroUnionKeepsItsValueThroughOtherSchemas() {
    ParsedSchema avro =
        parse(
            SchemaType.AVRO,
            "{'type':'record','name':'R','fields':[{'name':'u','type':['int','string',"
                + "{'type':'enum','name':'E','symbols':['A']},{'type':'fixed','name':'F','size':1},"
                + "{'type':'fixed','name':'G','size':2}]}]}");
    Struct value = (Struct) read(avro, codec(avro), "{'u':{'string':'x'}}");

    for (SchemaType type : List.of(SchemaType.AVRO, SchemaType.PROTOBUF)) {
      DataCodec other = codec(DataCodec.generate(type, value.schema(), Set.of()));

      assertThat(other.read(ByteBuffer.wrap(other.write(value))))
          .hasToString("Struct{u=Struct{string=x}}");
    }
  }

  @Test
  void aNumberThatItsSchemaForbidsIsNotWritten() {
    DataCodec json = codec(parse(SchemaType.JSON, "{'type':'number'}"));
    DataCodec avro =
        codec(
            parse(
                SchemaType.AVRO,
                "{'type':'bytes','logicalType':'decimal','precision':3,'scale':2}"));

    assertThatThrownBy(() -> json.write(Double.NaN)).hasMessageContaining("not possible in JSON");
    assertThatThrownBy(() -> avro.write(new BigDecimal("12.34"))).hasMessageContaining("precision");
  }

  private static Struct all() {
    return new Struct(ALL)
        .put("after", new Struct(ROW).put("id", 1))
        .put("tiny", (byte) -3)
        .put("small", (short) 300)
        .put("micros", Long.MAX_VALUE - 1)
        .put("ratio", 0.1f)
        .put("real", 0.1)
        .put("paid", true)
        .put("snapshot", "last")
        .put("raw", new byte[] {0, -1})
        .put("price", new BigDecimal("-12.50"))
        .put("day", new java.util.Date(-86_400_000))
        .put("time", new java.util.Date(3_723_004))
        .put("at", new java.util.Date(-1_500))
        .put("tags", List.of("a", "ü"))
        .put("byName", Map.of("x", 1L))
        .put("byId", Map.of(7, new Struct(ROW).put("id", 2)))
        .put("flags", Map.of(0L, false));
  }

  /// Without the schemas of structs, which Protobuf makes optional.
  private static Object plain(Object value) {
    return value instanceof Struct || value instanceof Map ? value.toString() : value;
  }

  private static Object read(ParsedSchema schema, DataCodec codec, String json) {
    return codec.read(ByteBuffer.wrap(schema.codec(null).fromJson(json.replace('\'', '"'))));
  }

  private static ParsedSchema parse(SchemaType type, String text) {
    return Schemas.parse(new SchemaSource(type, text.replace('\'', '"')));
  }

  private static DataCodec codec(ParsedSchema schema, DataOption... options) {
    return DataCodec.of(schema, schema.codec(null), Set.of(options));
  }
}
