package barnabas.schemas.json;

import static barnabas.schemas.format.Samples.quoted;
import static barnabas.schemas.format.Samples.repeat;
import static barnabas.schemas.format.Samples.verdict;
import static barnabas.schemas.json.JsonSchemaTest.doubling;
import static barnabas.schemas.json.JsonSchemaTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.schemas.format.CompatibilityPolicy;
import barnabas.schemas.format.InvalidPayloadException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JsonCompatibilityTest {
  /// The table on Confluent's page on schema evolution, for the strict policy. Each row also covers
  /// the opposite change. A is the property `a` of the type string.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {CLOSED} | {CLOSED,A} | ok | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL at $.a
          {} | {A} | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL at $.a | ok
          {PARTIAL} | {PARTIAL,A} | ok | ok
          {} | {A,'required':['a']} | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL at $.a, REQUIRED_ATTRIBUTE_ADDED at $.a | ok
          {CLOSED} | {CLOSED,A,'required':['a']} | REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL at $.a | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL at $.a
          {'oneOf':[{'type':'string'}]} | {'oneOf':[{'type':'null'},{'type':'string'}]} | ok | SUM_TYPE_NARROWED at $
          {'type':'integer'} | {'type':'number'} | ok | TYPE_NARROWED at $
          """)
  void aChangeHasTheDocumentedResult(String before, String after, String backward, String forward) {
    assertThat(verdict(expand(after), expand(before))).isEqualTo(backward);
    assertThat(verdict(expand(before), expand(after))).isEqualTo(forward);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'string'} | {'type':['null','string']} | TYPE_NARROWED at $
          {'type':'string'} | true | TYPE_NARROWED at $
          false | {'type':'string'} | TYPE_CHANGED at $
          {'maxLength':1} | {} | MAX_LENGTH_ADDED at $
          {'maxLength':1} | {'maxLength':2} | MAX_LENGTH_DECREASED at $
          {'minLength':2} | {'minLength':1} | MIN_LENGTH_INCREASED at $
          {'pattern':'a'} | {} | PATTERN_ADDED at $
          {'minimum':2} | {'minimum':1.5} | MINIMUM_INCREASED at $
          {'maximum':1} | {} | MAXIMUM_ADDED at $
          {'exclusiveMaximum':1} | {'maximum':1} | EXCLUSIVE_MAXIMUM_ADDED at $
          {'exclusiveMinimum':2} | {DRAFT4,'minimum':1,'exclusiveMinimum':true} | EXCLUSIVE_MINIMUM_INCREASED at $
          {'multipleOf':4} | {'multipleOf':2} | MULTIPLE_OF_EXPANDED at $
          {'enum':['a',1]} | {'enum':[1.0,'b','a']} | ENUM_ARRAY_NARROWED at $
          {'const':'a'} | {'type':'string'} | ENUM_ARRAY_NARROWED at $
          {'maxItems':1} | {'maxItems':2} | MAX_ITEMS_DECREASED at $
          {'minItems':1} | {'minItems':0} | MIN_ITEMS_INCREASED at $
          {'uniqueItems':true} | {} | UNIQUE_ITEMS_ADDED at $
          {'items':{'type':'integer'}} | {'items':{'type':'number'}} | TYPE_NARROWED at $[]
          {'items':[{'type':'null'}]} | {} | ITEM_ADDED_TO_OPEN_CONTENT_MODEL at $[0]
          {DRAFT2020,'prefixItems':[true],'items':false} | {'items':[true,true],'additionalItems':false} | ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL at $[1]
          {'items':[true],'additionalItems':false} | {'items':[true]} | ADDITIONAL_ITEMS_REMOVED at $
          {'contains':{'type':'null'}} | {} | CONTAINS_ADDED at $
          {DRAFT2020,'contains':{},'minContains':5} | {DRAFT2020,'contains':{},'minContains':3} | MIN_CONTAINS_INCREASED at $
          {DRAFT2020,'contains':{},'maxContains':3} | {DRAFT2020,'contains':{},'maxContains':5} | MAX_CONTAINS_DECREASED at $
          {'type':'string','maxLength':4} | {'allOf':[{'type':'string'},{'maxLength':5}]} | MAX_LENGTH_DECREASED at $
          {DRAFT2020,'contains':{}} | {DRAFT2020,'contains':{},'minContains':0} | MIN_CONTAINS_INCREASED at $
          {'minProperties':1} | {} | MIN_PROPERTIES_ADDED at $
          {'maxProperties':1} | {'maxProperties':2} | MAX_PROPERTIES_DECREASED at $
          {A,'required':['a']} | {A} | REQUIRED_ATTRIBUTE_ADDED at $.a
          {CLOSED} | {} | ADDITIONAL_PROPERTIES_REMOVED at $
          {DRAFT2020,'unevaluatedProperties':false} | {} | ADDITIONAL_PROPERTIES_REMOVED at $
          {PARTIAL} | {} | ADDITIONAL_PROPERTIES_NARROWED at $
          {PARTIAL} | {PARTIAL,'properties':{'b':true}} | PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL at $.b
          {'patternProperties':{'^a':true},'properties':{'ab':{'type':'null'}}} | {'patternProperties':{'^a':true}} | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL at $.ab
          {PARTIAL,'properties':{'b':{'const':'x'}}} | {PARTIAL} | PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL at $.b
          {'dependencies':{'a':['b','c']}} | {'dependencies':{'a':['b']}} | DEPENDENCY_ARRAY_CHANGED at $.a
          {'dependencies':{'a':{'required':['b']}}} | {} | DEPENDENCY_SCHEMA_ADDED at $.a
          {'propertyNames':{'maxLength':1}} | {} | PROPERTY_NAMES_ADDED at $
          {'not':{'type':'number'}} | {'not':{'type':'integer'}} | NOT_TYPE_EXTENDED at $
          {'if':{A},'then':{'required':['b']}} | {'if':{A}} | REQUIRED_ATTRIBUTE_ADDED at $.b
          {'allOf':[{'minimum':1},{'maxLength':1}]} | {'allOf':[{'minimum':1}]} | MAX_LENGTH_ADDED at $
          {'type':'string'} | {'anyOf':[{'type':'null'},{'type':'string'}]} | TYPE_CHANGED at $
          {'oneOf':[{'type':'null'},{'type':'object',CLOSED}]} | {'oneOf':[{'type':'null'},{'type':'object',CLOSED,A}]} | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL at $.a
          {'title':'T','properties':{'n':{'$ref':'#'},'v':{'type':'integer'}}} | {'properties':{'n':{'$ref':'#'},'v':{'type':'number'}}} | TYPE_NARROWED at T.v
          """)
  void aWiderSchemaReadsANarrowerOneButNotTheReverse(String narrow, String wide, String problem) {
    assertThat(verdict(expand(wide), expand(narrow))).isEqualTo("ok");
    assertThat(verdict(expand(narrow), expand(wide))).isEqualTo(problem);
    assertThat(verdict(expand(narrow), expand(narrow))).isEqualTo("ok");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':['null','string']} | {'oneOf':[{'type':'string'},{'type':'null'}]}
          {'allOf':[{'type':'string'},{'maxLength':5}]} | {'type':'string','maxLength':5}
          {'allOf':[{'type':'number','minimum':1},{'type':'integer'},{'minimum':2}]} | {'type':'integer','minimum':2}
          {'allOf':[{A,'required':['a']},{'properties':{'a':{'maxLength':1},'n':{'$ref':'#'}}}]} | {'properties':{'a':{'type':'string','maxLength':1},'n':{'$ref':'#'}},'required':['a']}
          {A,'title':'x','description':'y'} | {'$ref':'#/definitions/d','definitions':{'d':{A}}}
          {'properties':{'a':{'default':1}}} | {'properties':{'a':{'default':1}},'required':['a']}
          {'anyOf':[{'allOf':[{A},{'minimum':1}]},{'type':'null'}]} | {'anyOf':[{'type':'null'},{'allOf':[{'minimum':1},{A}]}]}
          """)
  void theseSchemasReadEachOther(String first, String second) {
    assertThat(verdict(expand(first), expand(second))).isEqualTo("ok");
    assertThat(verdict(expand(second), expand(first))).isEqualTo("ok");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'allOf':[{A},{'properties':{'b':{}}}]}",
        "{'allOf':[{A,'pattern':'x'},{'pattern':'y'}]}",
        "{'type':'object','oneOf':[{A},{A,'required':['b']}]}"
      })
  void theLenientPolicyFindsAChangedTypeInAnyPartOfTheWriter(String writer) {
    JsonSchema reader = json("{'properties':{'a':{'type':'integer'}}}");

    assertThat(reader.problemsReading(expand(writer), CompatibilityPolicy.LENIENT)).isNotEmpty();
    assertThat(expand("{A}").problemsReading(expand(writer), CompatibilityPolicy.LENIENT))
        .isEmpty();
    assertThat(expand(writer).problemsReading(expand(writer), CompatibilityPolicy.LENIENT))
        .isEmpty();
  }

  @Test
  void aWiderContainsMayExceedMaxContains() {
    String schema = "{DRAFT2020,'contains':{'type':'%s'},'maxContains':1}";

    assertThat(verdict(expand(schema.formatted("number")), expand(schema.formatted("integer"))))
        .isEqualTo("CONTAINS_CHANGED at $");
  }

  @Test
  void aChangeInAReferenceIsFound() {
    String order = "{'title':'Order','properties':{'to':{'$ref':'address.json'}}}";

    assertThat(
            verdict(
                json(order, "address.json", "{'required':['zip']}"),
                json(order, "address.json", "{}")))
        .isEqualTo("REQUIRED_ATTRIBUTE_ADDED at Order.to.zip");
  }

  @Test
  void exponentiallyManyPathsAreComparedQuickly() {
    for (String keyword : List.of("allOf", "anyOf", "items")) {
      JsonSchema strings = json(doubling(keyword, "{'type':'string'}"));

      assertThat(verdict(strings, json(doubling(keyword, "{'type':'string'}")))).isEqualTo("ok");
      assertThat(strings.problemsReading(json(doubling(keyword, "{'type':'null'}")))).isNotEmpty();
    }
  }

  @Test
  void aCheckThatIsTooDeepOrTooLongIsGivenUp() {
    String alternatives = "{'anyOf':[" + repeat(3_000, ",", i -> "{'const':" + i + "}") + "]}";

    assertThat(verdict(cycle(31), cycle(37))).isEqualTo("LIMIT_EXCEEDED at $");
    assertThat(verdict(json(alternatives), json(alternatives.replace("anyOf", "oneOf"))))
        .isEqualTo("ok");
    assertThat(
            verdict(
                json(alternatives),
                json(
                    "{'anyOf':["
                        + repeat(3_000, ",", i -> "{'const':" + (2_999 - i) + "}")
                        + "]}")))
        .isEqualTo("LIMIT_EXCEEDED at $");
  }

  @Test
  void aReaderThatPassesTheCheckAcceptsAllThatItsWriterDoes() {
    Random random = new Random(1);
    List<String> payloads =
        List.of(
            "null",
            "1",
            "1.5",
            "3",
            "'a'",
            "'abc'",
            "[]",
            "[1]",
            "['a',3]",
            "{}",
            "{'a':1}",
            "{'a':'a'}",
            "{'a':[1],'b':3}",
            "{'b':'abc'}",
            "{'a':{'a':null}}");
    List<JsonSchema> schemas = new ArrayList<>();
    List<List<String>> accepted = new ArrayList<>();
    while (schemas.size() < 200) {
      schemas.add(json(randomSchema(random, 0)));
      accepted.add(payloads.stream().filter(each -> accepts(schemas.getLast(), each)).toList());
    }

    for (int r = 0; r < schemas.size(); r++) {
      assertThat(verdict(schemas.get(r), json(schemas.get(r).canonicalText())))
          .as(schemas.get(r).canonicalText())
          .isEqualTo("ok");
      for (int w = 0; w < schemas.size(); w++) {
        assertThat(
                accepted.get(r).containsAll(accepted.get(w))
                    || !schemas.get(r).problemsReading(schemas.get(w)).isEmpty())
            .as("%s reads %s", schemas.get(r).canonicalText(), schemas.get(w).canonicalText())
            .isTrue();
      }
    }
  }

  private static String randomSchema(Random random, int depth) {
    List<String> leaves =
        List.of(
            "'type':'integer'",
            "'type':['number','string']",
            "'type':'object'",
            "'maximum':2",
            "'minLength':2",
            "'enum':[1,'a',null]",
            "'required':['a']",
            "'additionalProperties':false");
    List<String> parents =
        List.of(
            "'properties':{'a':%s}",
            "'additionalProperties':%s",
            "'items':%s",
            "'items':[%s]",
            "'not':%s",
            "'anyOf':[%s,%s]",
            "'allOf':[%s,%s]");
    return "{"
        + repeat(
            1 + random.nextInt(2),
            ",",
            _ ->
                depth == 2 || random.nextBoolean()
                    ? leaves.get(random.nextInt(leaves.size()))
                    : parents
                        .get(random.nextInt(parents.size()))
                        .formatted(
                            randomSchema(random, depth + 1), randomSchema(random, depth + 1)))
        + "}";
  }

  private static boolean accepts(JsonSchema schema, String payload) {
    try {
      schema.codec(null).fromJson(quoted(payload));
      return true;
    } catch (InvalidPayloadException _) {
      return false;
    }
  }

  private static JsonSchema cycle(int length) {
    String definitions =
        repeat(
            length,
            ",",
            i -> "'d" + i + "':{'items':{'$ref':'#/definitions/d" + (i + 1) % length + "'}}");
    return json("{'$ref':'#/definitions/d0','definitions':{" + definitions + "}}");
  }

  private static JsonSchema expand(String text) {
    return json(
        text.replace("CLOSED", "'additionalProperties':false")
            .replace("PARTIAL", "'additionalProperties':{'type':'string'}")
            .replaceAll("\\bA\\b", "'properties':{'a':{'type':'string'}}"));
  }
}
