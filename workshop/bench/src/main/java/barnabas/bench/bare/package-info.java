/// The bare server: the least work that acknowledges synced records. As a contender, it shows what
/// the machine and the load generator allow any broker that syncs.
///
/// Start with [BareServer].
@org.jspecify.annotations.NullMarked
package barnabas.bench.bare;
