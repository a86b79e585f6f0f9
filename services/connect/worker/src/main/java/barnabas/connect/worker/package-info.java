/// The process that runs Apache Kafka's Connect runtime, unmodified.
///
/// Start with [Main]. [ConnectorMonitor] restarts failed tasks and collects metrics, [Extension]
/// guards and extends the REST API, and [Secrets] redacts resolved config references from logs and
/// responses. [SourceCheck] and [ChangeCheck] refuse what would give a database's copy wrong rows.
@org.jspecify.annotations.NullMarked
package barnabas.connect.worker;
