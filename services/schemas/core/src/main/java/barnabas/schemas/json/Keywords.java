package barnabas.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the constraints of one subschema, in the spellings of all drafts.
final class Keywords {
  /// Stands for a subschema that is left out.
  static final JsonNode ANYTHING = MissingNode.getInstance();

  private static final Set<String> CONSTRAINTS =
      Set.of(
          """
          type enum const not if minLength maxLength pattern minimum maximum exclusiveMinimum
          exclusiveMaximum multipleOf items prefixItems minItems maxItems uniqueItems contains
          unevaluatedItems properties patternProperties additionalProperties unevaluatedProperties
          propertyNames required minProperties maxProperties dependencies dependentRequired
          dependentSchemas $dynamicRef $recursiveRef"""
              .split("\\s+"));

  private Keywords() {}

  record Bound(String keyword, BigDecimal value, boolean exclusive) {}

  /// Whether a subschema has one of the keywords that [KeywordRules] compares.
  static boolean constrains(JsonNode node) {
    return isFalse(node) || CONSTRAINTS.stream().anyMatch(node::has);
  }

  /// The types that a subschema allows, in alphabetical order.
  static Set<String> types(JsonNode node) {
    Set<String> types = new TreeSet<>();
    JsonNode declared = node.path("type");
    List<JsonNode> values = values(node);
    if (declared.isTextual()) {
      types.add(declared.textValue());
    } else if (declared.isArray()) {
      declared.forEach(each -> types.add(each.asText()));
    } else if (values != null) {
      values.forEach(each -> types.add(typeOf(each)));
    } else if (!isFalse(node)) {
      types.addAll(KeywordSyntax.TYPES);
    }
    return types;
  }

  static @Nullable Bound bound(JsonNode node, String keyword) {
    JsonNode value = node.path(keyword);
    return value.isNumber() ? new Bound(keyword, value.decimalValue(), false) : null;
  }

  /// The tighter of the inclusive and the exclusive bound. In draft 4, the latter is a flag.
  static @Nullable Bound bound(JsonNode node, String name, int sign) {
    Bound plain = bound(node, name.toLowerCase(Locale.ROOT));
    JsonNode exclusive = node.path("exclusive" + name);
    if (exclusive.isNumber()) {
      Bound bound = new Bound("exclusive" + name, exclusive.decimalValue(), true);
      return plain != null && isTighter(plain, bound, sign) ? plain : bound;
    }
    return plain == null ? null : new Bound(plain.keyword, plain.value, exclusive.booleanValue());
  }

  static boolean isTighter(Bound first, Bound second, int sign) {
    int order = sign * Integer.signum(first.value.compareTo(second.value));
    return order < 0 || (order == 0 && first.exclusive && !second.exclusive);
  }

  static boolean divides(Bound divisor, Bound dividend) {
    return divisor.value.signum() != 0 && dividend.value.remainder(divisor.value).signum() == 0;
  }

  /// The values of `const` or `enum`; null if the subschema has neither.
  static @Nullable List<JsonNode> values(JsonNode node) {
    if (node.has("const")) {
      return List.of(node.get("const"));
    }
    return node.has("enum") ? node.get("enum").valueStream().toList() : null;
  }

  static String typeOf(JsonNode value) {
    return value.canConvertToExactIntegral()
        ? "integer"
        : value.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  static JsonNode tuple(JsonNode node) {
    JsonNode tuple = node.path("items").isArray() ? node.get("items") : node.path("prefixItems");
    return tuple.isArray() ? tuple : ANYTHING;
  }

  static JsonNode otherItems(JsonNode node) {
    String keyword = node.path("items").isArray() ? "additionalItems" : "items";
    return node.path(node.has(keyword) ? keyword : "unevaluatedItems");
  }

  static JsonNode otherProperties(JsonNode node) {
    return node.path(
        node.has("additionalProperties") ? "additionalProperties" : "unevaluatedProperties");
  }

  static boolean isFalse(JsonNode node) {
    return BooleanNode.FALSE.equals(node);
  }
}
