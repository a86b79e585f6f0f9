/// Reads configuration text: encodings, byte-order marks, line ends and the properties syntax.
///
/// Start with [PropertiesText].
@org.jspecify.annotations.NullMarked
package barnabas.process.text;
