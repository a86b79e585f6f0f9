/// Request builders, load clients and measuring instruments of the benchmark.
///
/// Start with [Link].
@org.jspecify.annotations.NullMarked
package barnabas.bench.load;
