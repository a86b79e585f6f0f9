package barnabas.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.function.Definition.Kind;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScalarsTest {
  private static final @Nullable Object NULL = null;

  @Test
  void numbersKeepTheirTypesAndHalvesGoUp() {
    gives("3", "ABS", -3);
    gives("10.0", "CEIL", new BigDecimal("9.1"));
    gives("-2.0", "FLOOR", -1.5);
    gives("-1", "ROUND", -1.5);
    gives("-1", "ROUND", new BigDecimal("-1.5"));
    gives("1.01", "ROUND", 1.005, 2);
    gives("100.00", "ROUND", new BigDecimal("99.95"), -1);
    gives("1.5", "ROUND", 1.5, Integer.MAX_VALUE);
    gives("9223372036854775807", "ROUND", Long.MAX_VALUE);
    gives("-1.2", "TRUNC", -1.29, 1);
    gives("3.0", "LOG", 2, 8);
    gives("2.0", "GREATEST", 2, NULL, 1.5);
    gives("null", "SQRT", NULL);
    assertThat(call("GEO_DISTANCE", 0, 0, 0, 1)).startsWith("111.19");
  }

  @Test
  void textsCountFromOne() {
    gives("tre", "SUBSTRING", "stream", 2, 3);
    gives("am", "SUBSTRING", "stream", -2, Integer.MAX_VALUE);
    gives("14", "INSTR", "CORPORATE FLOOR", "OR", 3, 2);
    gives("2", "INSTR", "CORPORATE FLOOR", "OR", -3, 2);
    gives("a-b", "CONCAT_WS", "-", "a", NULL, "b");
    gives("BarBFoo", "LPAD", "Foo", 7, "Bar");
    gives("[, a, ]", "SPLIT", ",a,", ",");
    gives("{a=3, b=2}", "SPLIT_TO_MAP", "a=1;b=2;c;a=3", ";", "=");
    gives("Ab Cd", "INITCAP", "aB CD");
    gives("好", "CHR", "\\u597d");
    gives("A", "UPPER", "a");
    gives("Xx-Xxxx--nnn", "MASK", "My Test $123");
    gives("*y *est $111", "MASK", "My Test $123", "*", NULL, "1", NULL);
    gives("My Txxx--nnn", "MASK_KEEP_LEFT", "My Test $123", 4);
    gives("Xx-Xxxx-$123", "MASK_KEEP_RIGHT", "My Test $123", 4);
    gives("Xx-Xest $123", "MASK_LEFT", "My Test $123", 4);
    gives("My Test -nnn", "MASK_RIGHT", "My Test $123", 4);
  }

  @Test
  void regularExpressionsFindReplaceAndSplit() {
    gives("there", "REGEXP_EXTRACT", "(.*) (.*)", "hello there", 2);
    gives("[1, 22]", "REGEXP_EXTRACT_ALL", "\\d+", "a1b22");
    gives("b-a$a", "REGEXP_REPLACE", "ab", "(?P<x>a)(b)", "$2-$1\\$${x}");
    gives("[, a, b, ]", "REGEXP_SPLIT_TO_ARRAY", "1a22b3", "\\d+");
    gives("[a, b]", "REGEXP_SPLIT_TO_ARRAY", "ab", "");
  }

  @Test
  void bytesAndUrlsAreTakenApart() {
    ByteBuffer bytes = ByteBuffer.wrap(new byte[] {-1, 0, 0, 0});

    gives("FF000000", "FROM_BYTES", bytes, "hex");
    gives("255", "INT_FROM_BYTES", bytes, "LITTLE_ENDIAN");
    gives("null", "BIGINT_FROM_BYTES", bytes);
    gives("/w==", "SUBSTRING", bytes, 1, 1);
    gives("hi", "ENCODE", "0x6869", "hex", "utf8");
    gives("x&y", "URL_EXTRACT_PARAMETER", "http://h/?a=1&b=x%26y", "b");
    gives("null", "URL_EXTRACT_PORT", "http://h/");
    gives("null", "URL_EXTRACT_HOST", "no url");
  }

  @Test
  void collectionsHaveTheirOwnRulesForNull() {
    List<?> numbers = Arrays.asList(3, null, 1, 3);

    gives("[3, 3, 1, null]", "ARRAY_SORT", numbers, "desc");
    gives("[3, 1, 3]", "ARRAY_REMOVE", numbers, NULL);
    gives("[null, 1]", "ARRAY_EXCEPT", numbers, List.of(3L));
    gives("[1]", "ARRAY_CONCAT", NULL, List.of(1));
    gives("false", "ARRAY_CONTAINS", NULL, 1);
    gives("3,null,1,3", "ARRAY_JOIN", numbers);
    gives("[null, 1]", "SLICE", numbers, 2, 3);
    gives("[5, 3, 1]", "GENERATE_SERIES", 5, 0, -2);
    gives("[Struct{K=a,V=1}, Struct{K=b,V=2}]", "ENTRIES", Map.of("b", 2, "a", 1), true);
    gives("b", "ELT", 2, "a", "b");
    gives("2", "COALESCE", NULL, 2, 3L);
    gives("[]", "EXPLODE", NULL);
    gives("[[null, null], [null, 2], [1, null], [1, 2]]", "CUBE_EXPLODE", List.of(1, 2));
  }

  @Test
  void jsonInTextIsSearchedAndJoined() {
    gives("1.10", "EXTRACTJSONFIELD", "{\"a\":[{\"b.c\":1.10}]}", "$.a[0]['b.c']");
    gives("null", "EXTRACTJSONFIELD", "{\"a\":1}", "$.a.b");
    gives("{\"a\":2,\"b\":3}", "JSON_CONCAT", "{\"a\":1}", "{\"a\":2,\"b\":3}");
    gives("[1,2,{}]", "JSON_CONCAT", "[1]", "2", "{}");
    gives("{a=x, b=[\"y\"], c=1.0}", "JSON_RECORDS", "{\"a\":\"x\",\"b\":[\"y\"],\"c\":1.0}");
    gives("{a=\"x\"}", "JSON_RECORDS", "{\"a\":\"x\"}", true);
    gives("true", "JSON_ARRAY_CONTAINS", "[1, 2.0]", 2);
    gives("false", "IS_JSON_STRING", "abc");
    gives("[\"a\"]", "TO_JSON_STRING", List.of("a"));
  }

  @Test
  void timesAreInUtcUnlessAZoneIsGiven() {
    gives("1970-01-01 01:00", "TIMESTAMPTOSTRING", 0, "yyyy-MM-dd HH:mm", "Europe/Paris");
    gives("86400000", "STRINGTOTIMESTAMP", "1970-01-02", "yyyy-MM-dd");
    gives("2020-03-01T00:00:00.000", "TIMESTAMPADD", "DAYS", 2, "2020-02-28");
    gives("23:00", "TIMESUB", "HOURS", 2, "01:00");
    gives("2020-01-02", "DATEADD", "HOURS", 47, "2020-01-01");
    gives("2020-07-01T02:00:00.000", "CONVERT_TZ", "2020-07-01", "UTC", "Europe/Paris");
    gives("1 January", "FORMAT_DATE", "2020-01-01", "d MMMM");
  }

  @Test
  void whatCouldBlowUpIsBounded() {
    String large = "a".repeat(10_000);

    refuses("at most", "GENERATE_SERIES", Long.MIN_VALUE, Long.MAX_VALUE);
    refuses("at most", "LPAD", "a", Integer.MAX_VALUE, "b");
    refuses("at most", "REPLACE", large, "a", large);
    refuses("at most", "REGEXP_REPLACE", large, "a", large);
    refuses("at most", "CUBE_EXPLODE", Collections.nCopies(64, 1));
    refuses("expanded", "REGEXP_EXTRACT", "((a{1000}){1000}){1000}", "a");
    refuses("expanded", "REGEXP_EXTRACT", "(\\){1000}[)]){1000}", "a");
  }

  @Test
  void aWrongCallIsRefusedBeforeAnyRow() {
    refuses("(STRING). It accepts: ABS(x NUMBER) -> NUMBER.", "ABS", "a");
    refuses("does not accept", "COALESCE", 1, "a");
    refuses("Can't find", "NOTHING");
    refuses("aggregate", "SUM", 1);
    refuses("not a valid time zone", "FORMAT_TIMESTAMP", NULL, "yyyy", "Mars");
    refuses("not a valid RE2 regular expression", "REGEXP_EXTRACT", "(?=a)", NULL);
    refuses("not a valid JSON path", "EXTRACTJSONFIELD", NULL, "a");
  }

  @Test
  void everyFunctionTakesNull() {
    for (Definition definition : Functions.all()) {
      if (definition.kind() != Kind.AGGREGATE && !definition.category().equals("LAMBDA")) {
        assertThat(IntStream.range(0, 7).filter(count -> takesNulls(definition.name(), count)))
            .as(definition.name())
            .isNotEmpty();
      }
    }
  }

  @Test
  void aDistanceWithoutAUnitIsInKilometres() {
    assertThat(call("GEO_DISTANCE", 0, 0, 0, 1, NULL)).startsWith("111.19");
    gives("null", "GEO_DISTANCE", 0, 0, 0, NULL, "KM");
  }

  @Test
  void textMayFollowADateOrTheJsonOfAPath() {
    gives("2027-01-31", "PARSE_DATE", "2027-01-31 08:00", "yyyy-MM-dd");
    gives("2027-01-31", "PARSE_DATE", "2027-01-31T23:00:00-05:00", "yyyy-MM-dd");
    gives("1", "EXTRACTJSONFIELD", "{\"a\":1} x", "$.a");
    gives("1", "EXTRACTJSONFIELD", "{\"a\":1}{\"a\":2}", "$.a");
    gives("false", "IS_JSON_STRING", "{\"a\":1} x");
    refuses("does not match the time pattern", "PARSE_DATE", "2027-01-311", "yyyy-MM-dd");
    refuses("does not match the time pattern", "PARSE_DATE", "31.01.2027", "yyyy-MM-dd");
    refuses("does not match the time pattern", "PARSE_TIMESTAMP", "2027-01-31 08:00", "yyyy-MM-dd");
    refuses("Invalid JSON", "EXTRACTJSONFIELD", "{\"a\":1", "$.a");
  }

  /// The first two are from RFC 1321.
  @Test
  void md5IsInLowerCaseHexadecimal() {
    gives("d41d8cd98f00b204e9800998ecf8427e", "MD5", "");
    gives("900150983cd24fb0d6963f7d28e17f72", "MD5", "abc");
    gives("66ddcd97cfdeabb2f6fb8a999b4bc76f", "MD5", "é");
    gives("null", "MD5", NULL);
  }

  private static boolean takesNulls(String name, int count) {
    try {
      return call(name, new Object[count]) != null;
    } catch (SqlRefusal _) {
      return false;
    }
  }

  private static void gives(String expected, String name, @Nullable Object... values) {
    assertThat(call(name, values)).as(name).isEqualTo(expected);
  }

  private static void refuses(String reason, String name, @Nullable Object... values) {
    assertThatThrownBy(() -> call(name, values))
        .isInstanceOf(SqlRefusal.class)
        .hasMessageContaining(reason);
  }

  private static String call(String name, @Nullable Object... values) {
    Scalar scalar = Functions.scalar(name, Literals.arguments(values));
    Object result = scalar.body().apply(Literals.cast(scalar.parameters(), values));
    return Values.text(
        result, name.endsWith("EXPLODE") ? new ArrayOf(scalar.type()) : scalar.type());
  }
}
