/// Exposes the broker's metrics to Prometheus. Only [ClientMetrics] is on the path of a Kafka
/// request, and no class is loaded unless metrics are enabled.
///
/// Start with [Metric], which lists the metrics. [MetricsPage] and [LogSeries] fill in their
/// values, and [MetricsEndpoint] serves them over HTTP.
@NullMarked
package barnabas.host.metrics;

import org.jspecify.annotations.NullMarked;
