package barnabas.schemas.avro;

import static barnabas.schemas.format.InvalidPayloadException.mismatch;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.schemas.format.Budget;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.PayloadLimits;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Type;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/// Converts JSON to a generic datum. Owned by one call of [#convert].
final class JsonToDatum {
  /// `{"raw":"…"}` holds a string or bytes without regard to their logical type.
  static final String RAW = "raw";

  private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  /// A mismatch costs as much time as this many values.
  private static final int MISMATCH_COST = 10;

  /// Counts values, also those of union branches that turn out not to match.
  private final Budget budget;

  private final Dialect dialect;

  /// The coarsest rounding so far, within the union branch that is being tried. Outside a union it
  /// is the coarsest of all, so that no rounding is computed.
  private Rounding rounding = Rounding.UNUSUAL_TEXT;

  private JsonToDatum(Budget budget, Dialect dialect) {
    this.budget = budget;
    this.dialect = dialect;
  }

  static @Nullable Object convert(
      Schema schema, JsonNode json, Dialect dialect, PayloadLimits limits) {
    try {
      return new JsonToDatum(new Budget(limits.valuesMax(), "values"), dialect)
          .value(schema, json, 1);
    } catch (Budget.ExceededException e) {
      throw InvalidPayloadException.tooLarge("the payload " + e.getMessage());
    }
  }

  /// The branch that a value such as `{"string": "a"}` names, or null.
  static @Nullable Schema namedBranch(Schema union, JsonNode json) {
    Integer index =
        json.isObject() && json.size() == 1 ? union.getIndexNamed(json.fieldNames().next()) : null;
    return index == null ? null : union.getTypes().get(index);
  }

  private @Nullable Object value(Schema schema, JsonNode json, int depth) {
    budget.spend(1 + (json.isTextual() ? json.textValue().length() / 64 : 0));
    return switch (schema.getType()) {
      case NULL -> {
        expect(json.isNull(), "null", json);
        yield null;
      }
      case BOOLEAN -> expect(json.isBoolean(), "a boolean", json).booleanValue();
      case INT -> {
        long number = integer(schema, json);
        expect(number == (int) number, "an int", json);
        yield (int) number;
      }
      case LONG -> integer(schema, json);
      case FLOAT -> {
        float number = Float.parseFloat(fraction(json, Float.isFinite(json.floatValue())));
        noteRounding(json, number, Rounding.TO_FLOAT);
        yield number;
      }
      case DOUBLE -> {
        double number = Double.parseDouble(fraction(json, Double.isFinite(json.doubleValue())));
        noteRounding(json, number, Rounding.TO_DOUBLE);
        yield number;
      }
      case STRING -> string(schema, json);
      case ENUM -> {
        if (!json.isTextual() || !schema.hasEnumSymbol(json.textValue())) {
          budget.spend(schema.getEnumSymbols().size());
          throw mismatch("one of " + schema.getEnumSymbols(), json);
        }
        yield new GenericData.EnumSymbol(schema, json.textValue());
      }
      case BYTES -> ByteBuffer.wrap(bytes(schema, json, 0));
      case FIXED -> {
        byte[] bytes = bytes(schema, json, schema.getFixedSize());
        expect(bytes.length == schema.getFixedSize(), schema.getFixedSize() + " bytes", json);
        yield new GenericData.Fixed(schema, bytes);
      }
      case UNION -> union(schema, json, depth);
      case RECORD -> record(schema, expect(json.isObject(), "an object", json), depth);
      case ARRAY -> array(schema, expect(json.isArray(), "an array", json), depth);
      case MAP -> map(schema, expect(json.isObject(), "an object", json), depth);
    };
  }

  private @Nullable Object child(Schema schema, JsonNode json, int depth, String name) {
    try {
      return value(schema, json, depth + 1);
    } catch (InvalidPayloadException e) {
      throw e.within(name);
    }
  }

  private Object array(Schema schema, JsonNode json, int depth) {
    Limits.checkPayloadDepth(depth);
    List<@Nullable Object> items = new ArrayList<>();
    for (JsonNode item : json) {
      items.add(child(schema.getElementType(), item, depth, "[" + items.size() + "]"));
    }
    return items;
  }

  private Object map(Schema schema, JsonNode json, int depth) {
    Limits.checkPayloadDepth(depth);
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      String key = entry.getKey();
      entries.put(key, child(schema.getValueType(), entry.getValue(), depth, "[" + key + "]"));
    }
    return entries;
  }

  private Object record(Schema schema, JsonNode json, int depth) {
    Limits.checkPayloadDepth(depth);
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      if (schema.getField(member.getKey()) == null && dialect != Dialect.DEFAULT) {
        throw new InvalidPayloadException(schema.getFullName() + " has no such field")
            .within(member.getKey());
      }
    }
    GenericData.Record record = new GenericData.Record(schema);
    for (Schema.Field field : schema.getFields()) {
      JsonNode given = json.get(field.name());
      if (given == null && !field.hasDefaultValue()) {
        throw new InvalidPayloadException("it is missing, and has no default").within(field.name());
      }
      JsonToDatum converter = given == null ? new JsonToDatum(budget, Dialect.DEFAULT) : this;
      JsonNode value = given == null ? Accessor.defaultValue(field) : given;
      record.put(field.pos(), converter.child(field.schema(), value, depth, field.name()));
    }
    return record;
  }

  /// Tries the branch that the value names, then the branches of the value's kind, then the others.
  /// Unless the named branch matches, it takes the first of those that round the value least.
  private @Nullable Object union(Schema union, JsonNode json, int depth) {
    record Candidate(Schema branch, JsonNode json) {}
    record Match(@Nullable Object datum, Rounding rounding) {}
    budget.spend(union.getTypes().size() / 4);
    List<Candidate> candidates = new ArrayList<>();
    Schema named = dialect == Dialect.DEFAULT ? null : namedBranch(union, json);
    if (named != null) {
      candidates.add(new Candidate(named, json.elements().next()));
    }
    union.getTypes().stream()
        .filter(branch -> (branch.getType() == Type.NULL) == json.isNull())
        .sorted(Comparator.comparing(each -> dialect != Dialect.DEFAULT && !hasKindOf(each, json)))
        .forEach(branch -> candidates.add(new Candidate(branch, json)));
    InvalidPayloadException first = null;
    Match best = null;
    Rounding outside = rounding;
    for (Candidate candidate : candidates) {
      if (best != null && !mayHoldExactly(candidate.branch, json)) {
        continue;
      }
      rounding = Rounding.NONE;
      try {
        Object datum = value(candidate.branch, candidate.json, depth);
        if (best == null || rounding.compareTo(best.rounding) < 0) {
          best = new Match(datum, rounding);
        }
        if (rounding == Rounding.NONE || (named != null && first == null)) {
          break;
        }
      } catch (InvalidPayloadException e) {
        budget.spend(MISMATCH_COST);
        first = first == null ? e : first;
      }
    }
    if (best != null) {
      rounding = outside.coarser(best.rounding);
      return best.datum;
    }
    long plausible = candidates.stream().filter(each -> hasKindOf(each.branch, json)).count();
    if (first != null && (named != null || plausible == 1 || candidates.size() == 1)) {
      throw first;
    }
    throw mismatch("one of " + union.getTypes().stream().map(Schema::getName).toList(), json);
  }

  /// A double counts as the fraction that it is printed as, such as 0.1. A float does not, since
  /// most readers widen it to a double.
  private void noteRounding(JsonNode json, double number, Rounding kind) {
    if (dialect == Dialect.DEFAULT || !json.isNumber() || rounding.compareTo(kind) >= 0) {
      return;
    }
    boolean asPrinted = kind == Rounding.TO_DOUBLE && !json.canConvertToExactIntegral();
    BigDecimal given = json.decimalValue();
    if (!(asPrinted && given.compareTo(BigDecimal.valueOf(number)) == 0)
        && given.compareTo(new BigDecimal(number)) != 0) {
      rounding = kind;
    }
  }

  private void noteSpelling(BooleanSupplier isUsual) {
    if (rounding != Rounding.UNUSUAL_TEXT && !isUsual.getAsBoolean()) {
      rounding = Rounding.UNUSUAL_TEXT;
    }
  }

  /// Saves the cost of a certain mismatch.
  private static boolean mayHoldExactly(Schema branch, JsonNode json) {
    return json.isNumber() && (branch.getType() == Type.INT || branch.getType() == Type.LONG)
        ? json.canConvertToExactIntegral()
        : hasKindOf(branch, json);
  }

  private static boolean hasKindOf(Schema branch, JsonNode json) {
    return DatumToJson.usualKind(branch) == json.getNodeType();
  }

  private long integer(Schema schema, JsonNode json) {
    LogicalValues.Time time = LogicalValues.time(schema);
    if (time != null && json.isTextual()) {
      noteSpelling(() -> time.isStandard(json.textValue()));
      return time.parse(json.textValue());
    } else if (time != null && json.size() == 1 && json.path(RAW).isNumber()) {
      return integer(Schema.create(schema.getType()), json.get(RAW));
    }
    boolean whole = json.isNumber() && json.canConvertToExactIntegral() && json.canConvertToLong();
    long number =
        expect(whole, schema.getType() == Type.INT ? "an int" : "a long", json).longValue();
    if (time != null && dialect == Dialect.PLAIN && !time.isPlausible(number)) {
      expect(time.form() != LogicalValues.Form.TIME, "a time within a day", json);
      throw new InvalidPayloadException(
          "as a count since 1970, %d is after the year 9999; write a value such as \"%s\""
              .formatted(number, time.format(0)));
    }
    return number;
  }

  private static String fraction(JsonNode json, boolean inRange) {
    boolean valid = json.isNumber() ? inRange : NON_FINITE.contains(json.asText());
    return expect(valid, "a number within the type's range", json).asText();
  }

  private String string(Schema schema, JsonNode json) {
    if (isRaw(schema, json)) {
      String raw = json.get(RAW).textValue();
      budget.spend(raw.length() / 64);
      return raw;
    }
    String text = expect(json.isTextual(), "a string", json).textValue();
    expect(dialect != Dialect.PLAIN || !LogicalValues.isInvalidUuid(schema, text), "a UUID", json);
    return text;
  }

  private byte[] bytes(Schema schema, JsonNode json, int fixedSize) {
    LogicalBytes logical = LogicalBytes.of(schema);
    if (logical != null
        && !isRaw(schema, json)
        && (dialect == Dialect.PLAIN || !json.isTextual())) {
      budget.spend(fixedSize / 64);
      if (json.isTextual() && logical.kind() == JsonNodeType.NUMBER) {
        noteSpelling(() -> LogicalBytes.USUAL_NUMBER.matcher(json.textValue()).matches());
      }
      return logical.parse(json);
    }
    String text = string(schema, json);
    expect(text.chars().allMatch(c -> c <= 0xff), "bytes as characters up to U+00FF", json);
    return text.getBytes(ISO_8859_1);
  }

  private static boolean isRaw(Schema schema, JsonNode json) {
    return schema.getLogicalType() != null && json.size() == 1 && json.path(RAW).isTextual();
  }

  private static JsonNode expect(boolean condition, String expected, JsonNode json) {
    if (!condition) {
      throw mismatch(expected, json);
    }
    return json;
  }

  /// The JSON encodings of a datum.
  enum Dialect {
    /// That of [DatumToJson]. A string for a logical type is the value as people write it.
    PLAIN,
    /// That of Avro's specification. A string for bytes has a character for each byte, also in a
    /// decimal.
    AVRO,
    /// That of a field's default: as [#AVRO], but the branches of unions are not named.
    DEFAULT
  }

  /// From fine to coarse.
  private enum Rounding {
    NONE,
    TO_DOUBLE,
    TO_FLOAT,
    /// A time or a number in a spelling that may be meant as a string.
    UNUSUAL_TEXT;

    Rounding coarser(Rounding other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }
}
