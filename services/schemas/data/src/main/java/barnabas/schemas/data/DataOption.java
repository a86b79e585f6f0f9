package barnabas.schemas.data;

/// A variation of the mapping between a format and Connect's data API.
public enum DataOption {
  /// Generated Avro schemas have no `connect.name`, `connect.parameters` and the like.
  NO_METADATA,
  /// Avro and Protobuf types keep their namespaces in Connect's names, and Avro gets enums back.
  FULL_NAMES,
  /// Characters that Avro or Protobuf don't allow in a name become underscores.
  SCRUB_NAMES,
  /// Null in an optional field stays null, although the field has a default.
  KEEP_NULLS,
  /// Generated Protobuf schemas have the keyword `optional` for optional primitives.
  OPTIONAL_KEYWORD,
  /// Null is refused for a Protobuf field that readers would see as 0, false or empty.
  REFUSE_LOST_NULLS,
  /// A `uint64` of 2^63 or more is refused, and so is a negative number for such a field.
  REFUSE_NEGATIVE_UINT64,
  /// Generated Protobuf schemas have wrapper types for optional primitives.
  GENERATE_WRAPPERS,
  /// A Protobuf field of a wrapper type is an optional primitive, and not a struct.
  UNWRAP_FIELDS,
  /// A Protobuf record of a wrapper type is a primitive, and not a struct.
  UNWRAP_RECORDS,
  /// Protobuf enums are numbers, and not names.
  ENUM_NUMBERS,
  /// Generated JSON Schemas allow no additional properties.
  CLOSED_OBJECTS,
  /// Generated JSON Schemas have decimals as numbers, and not in Base64.
  NUMERIC_DECIMALS,
  /// No number loses digits or its unit; see [DataCodec#NUMBER] and [DataCodec#LOGICAL_TYPE].
  EXACT_NUMBERS,
  /// The alternatives of a JSON Schema's `oneOf` have names without dots.
  PLAIN_UNION_NAMES,
  /// Protobuf's times have microseconds, and a [ReadReport] notes the fields that the schema lacks.
  REPORT_LOSSES
}
