/// The process that runs Apache Kafka's Connect runtime, unmodified. Beside it, `Watch` restarts
/// what fails and measures, `Extension` guards and extends the REST API, and `Secrets` keeps what
/// settings refer to out of logs and answers.
@org.jspecify.annotations.NullMarked
package barnabas.connect.worker;
