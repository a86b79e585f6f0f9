/// Per-loop counters and latency histograms of requests. Sessions write them, and `broker.measure`
/// reads them.
///
/// Start with [ApiCounts].
@org.jspecify.annotations.NullMarked
package barnabas.broker.counters;
