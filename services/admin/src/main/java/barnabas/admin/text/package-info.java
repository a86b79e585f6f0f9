/// Text for people: failures, times, sizes and schemas.
///
/// Start with [ToolFailure].
@org.jspecify.annotations.NullMarked
package barnabas.admin.text;
