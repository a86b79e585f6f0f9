package barnabas.schemas.avro;

import static barnabas.schemas.avro.AvroSchemaTest.avro;
import static barnabas.schemas.avro.AvroSchemaTest.doubling;
import static barnabas.schemas.avro.AvroSchemaTest.record;
import static barnabas.schemas.format.Samples.repeat;
import static barnabas.schemas.format.Samples.verdict;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cases of "Schema Resolution" in Avro's specification, and of Confluent's page on schema
/// evolution.
class AvroCompatibilityTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | 'long' | ok | TYPE_MISMATCH at int
          'int' | 'float' | ok | TYPE_MISMATCH at int
          'int' | 'double' | ok | TYPE_MISMATCH at int
          'long' | 'float' | ok | TYPE_MISMATCH at long
          'long' | 'double' | ok | TYPE_MISMATCH at long
          'float' | 'double' | ok | TYPE_MISMATCH at float
          'string' | 'bytes' | ok | ok
          'boolean' | 'int' | TYPE_MISMATCH at int | TYPE_MISMATCH at boolean
          {'type':'array','items':'int'} | {'type':'array','items':'long'} | ok | TYPE_MISMATCH at array[]
          {'type':'map','values':'int'} | {'type':'map','values':'long'} | ok | TYPE_MISMATCH at map[]
          {'type':'map','values':'int'} | {'type':'array','items':'int'} | TYPE_MISMATCH at array | TYPE_MISMATCH at map
          {'type':'enum','name':'E','symbols':['A']} | {'type':'enum','name':'x.E','symbols':['B','A']} | ok | MISSING_ENUM_SYMBOLS at E
          {'type':'enum','name':'E','symbols':['A'],'default':'A'} | {'type':'enum','name':'E','symbols':['A','B']} | ok | ok
          {'type':'enum','name':'E','symbols':['A']} | {'type':'enum','name':'F','symbols':['A']} | NAME_MISMATCH at F | NAME_MISMATCH at E
          {'type':'fixed','name':'F','size':1} | {'type':'fixed','name':'F','size':2} | FIXED_SIZE_MISMATCH at F | FIXED_SIZE_MISMATCH at F
          {'type':'fixed','name':'F','size':1} | {'type':'fixed','name':'G','size':1} | NAME_MISMATCH at G | NAME_MISMATCH at F
          {'type':'record','name':'a.R','fields':[]} | {'type':'record','name':'b.R','doc':'d','fields':[]} | ok | ok
          {'type':'record','name':'R','fields':[]} | {'type':'record','name':'S','aliases':['R'],'fields':[]} | ok | NAME_MISMATCH at R
          ['null','int'] | ['string','int','null'] | ok | MISSING_UNION_BRANCH at union
          'int' | ['null','long'] | ok | TYPE_MISMATCH at int, TYPE_MISMATCH at int
          ['int','long'] | 'long' | ok | ok
          {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':5,'scale':3} | TYPE_MISMATCH at bytes | TYPE_MISMATCH at bytes
          {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':6,'scale':2} | ok | TYPE_MISMATCH at bytes
          """)
  void aChangedTypeHasTheSpecifiedResult(
      String before, String after, String backward, String forward) {
    assertThat(verdict(avro(after), avro(before))).isEqualTo(backward);
    assertThat(verdict(avro(before), avro(after))).isEqualTo(forward);
  }

  /// NAME and NUMBER stand for the fields of Confluent's example.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          NAME,NUMBER,{'name':'favorite_color','type':'string','default':'green'} | ok | ok
          NAME,NUMBER,{'name':'favorite_color','type':'string'} | READER_FIELD_MISSING_DEFAULT_VALUE at user.favorite_color | ok
          NAME | ok | READER_FIELD_MISSING_DEFAULT_VALUE at user.favorite_number
          NUMBER,NAME | ok | ok
          NAME,{'name':'favorite_number','type':'long'} | ok | TYPE_MISMATCH at user.favorite_number
          NAME,{'name':'n','type':'int','aliases':['favorite_number']} | ok | READER_FIELD_MISSING_DEFAULT_VALUE at user.favorite_number
          """)
  void changedFieldsHaveTheDocumentedResult(String fields, String backward, String forward) {
    assertThat(verdict(user(fields), user("NAME,NUMBER"))).isEqualTo(backward);
    assertThat(verdict(user("NAME,NUMBER"), user(fields))).isEqualTo(forward);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | 1 | 'abc'
          'int' | -2147483648 | 2147483648
          'long' | 2147483648 | 1.5
          'double' | 'NaN' | null
          'float' | 0 | true
          'boolean' | false | 'false'
          'string' | '' | null
          'bytes' | 'a' | 0
          ['int','null'] | null | 'null'
          {'type':'int','logicalType':'date'} | 0 | '1970-01-01'
          {'type':'enum','name':'E','symbols':['A']} | 'A' | 'B'
          {'type':'array','items':'int'} | [1] | [1,'a']
          {'type':'map','values':'int'} | {'a':1} | {'a':null}
          {'type':'record','name':'R','fields':[{'name':'q','type':'int'}]} | {'q':1} | {}
          {'type':'record','name':'R','fields':[{'name':'q','type':'int','default':1}]} | {} | {'q':''}
          {'type':'record','name':'R','fields':[{'name':'r','type':['null','R'],'default':{}}]} | {'r':null} | {}
          """)
  void aDefaultCountsOnlyIfItHasTheFieldsType(String type, String valid, String invalid) {
    String fields = "NAME,{'name':'n','type':" + type + ",'default':%s}";
    AvroSchema faulty = user(fields.formatted(invalid));

    assertThat(verdict(user(fields.formatted(valid)), user("NAME"))).isEqualTo("ok");
    assertThat(verdict(faulty, user("NAME")))
        .isEqualTo("READER_FIELD_MISSING_DEFAULT_VALUE at user.n");
    assertThat(verdict(faulty, user(fields.formatted(valid)))).isEqualTo("ok");
  }

  @Test
  void aProblemWithinAUnionNamesItsField() {
    String order =
        record(
            "Order",
            "{'name':'next','type':['null','Order']},{'name':'customer','type':['null',%s]}");
    AvroSchema reader = avro(order.formatted(record("Customer", "{'name':'age','type':'int'}")));

    assertThat(verdict(reader, avro(order.formatted(record("Customer", "")))))
        .isEqualTo("READER_FIELD_MISSING_DEFAULT_VALUE at Order.customer.age");
  }

  @Test
  void aTypeWithExponentiallyManyPathsIsReportedOnce() {
    assertThat(avro(doubling(60, "int")).problemsReading(avro(doubling(60, "string")))).hasSize(1);
  }

  @Test
  void aCheckWithTooManyComparisonsIsGivenUp() {
    AvroSchema reader = avro("[" + repeat(3_000, ",", i -> record("a.T" + i, "")) + "]");
    AvroSchema writer = avro("[" + repeat(3_000, ",", i -> record("b.T" + i, "")) + "]");

    assertThat(verdict(reader, writer)).isEqualTo("LIMIT_EXCEEDED at union");
  }

  @Test
  void theResultIsThatOfAvrosOwnCheck() {
    Random random = new Random(1);
    List<AvroSchema> schemas = new ArrayList<>();
    while (schemas.size() < 150) {
      schemas.add(avro(randomType(random, 0, true).text));
    }

    for (AvroSchema reader : schemas) {
      for (AvroSchema writer : schemas) {
        var library =
            SchemaCompatibility.checkReaderWriterCompatibility(reader.avro(), writer.avro());
        assertThat(reader.problemsReading(writer).isEmpty())
            .as("%s reads %s", reader.canonicalText(), writer.canonicalText())
            .isEqualTo(library.getResult().getIncompatibilities().isEmpty());
      }
    }
  }

  private static Type randomType(Random random, int depth, boolean mayBeUnion) {
    return switch (depth == 3 ? 0 : random.nextInt(mayBeUnion ? 6 : 4)) {
      case 0 -> {
        int index = random.nextInt(4);
        yield new Type(
            List.of("'int'", "'long'", "'string'", "'bytes'").get(index), index < 2 ? "0" : "''");
      }
      case 1 ->
          new Type(
              "{'type':'array','items':" + randomType(random, depth + 1, true).text + "}", "[]");
      case 2, 3 -> {
        String name = "'f" + random.nextInt(2) + "'";
        Type type = randomType(random, depth + 1, true);
        String rest = random.nextBoolean() ? "" : ",'default':" + type.value;
        yield new Type(
            record("R" + depth, "{'name':%s,'type':%s%s}".formatted(name, type.text, rest)),
            "{%s:%s}".formatted(name, type.value));
      }
      default -> {
        Type first = random.nextBoolean() ? new Type("'null'", "null") : new Type("'double'", "0");
        yield new Type(
            "[%s,%s]".formatted(first.text, randomType(random, depth, false).text), first.value);
      }
    };
  }

  private static AvroSchema user(String fields) {
    return avro(
        record(
            "example.avro.user",
            fields
                .replace("NAME", "{'name':'name','type':'string'}")
                .replace("NUMBER", "{'name':'favorite_number','type':'int'}")));
  }

  /// @param value a valid default, since Avro's own check takes any
  private record Type(String text, String value) {}
}
