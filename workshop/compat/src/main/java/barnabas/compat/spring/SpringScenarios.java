package barnabas.compat.spring;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;

/// Tests a broker with Spring for Apache Kafka, in one plain Spring context per scenario.
///
/// Arguments: the bootstrap address, a prefix for topic and group names, and optionally a filter
/// for scenario names.
public final class SpringScenarios {
  public static void main(String[] args) {
    var spring = new SpringContexts(args[0], args[1]);
    var exchanges = new SpringExchanges(spring);
    var listeners = new SpringListeners(spring);
    var failures = new SpringFailures(spring);
    var transactions = new SpringTransactions(spring, new ClusterView(args[0], args[1]));
    var all = new Scenarios();
    all.add("topics that are beans are made, and grown by a later context", exchanges::topics);
    all.add("a template sends, a listener hears, with key and headers", exchanges::template);
    all.add("a request is answered by a listener with @SendTo", exchanges::requestAndReply);
    all.add("a listener of batches takes all records once", listeners::batches);
    all.add("a listener acknowledges by hand and goes on after it", listeners::byHand);
    all.add("three threads of a listener share six partitions", listeners::threads);
    all.add("a listener of the consumer protocol", listeners::consumerProtocol);
    all.add("a listener is paused and resumed", listeners::pauses);
    all.add("a listener rewinds its partitions", listeners::rewinds);
    all.add("what fails three times goes to the dead letters", failures::deadLetters);
    all.add("@RetryableTopic tries again later, then gives up", failures::retryTopics);
    all.add("a @Transactional method commits, or aborts if it throws", transactions::method);
    all.add(
        "a @Transactional listener fails, and still copies each record once",
        transactions::listener);
    all.play(args.length > 2 ? args[2] : "");
  }

  private SpringScenarios() {}
}
