/// The leader role: appends, transactions, the high watermark and the ISR.
///
/// Start with [Leader].
@org.jspecify.annotations.NullMarked
package barnabas.replica.leader;
