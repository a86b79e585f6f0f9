package barnabas.compat.spring;

import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/// Tests methods and listeners with `@Transactional`.
record SpringTransactions(SpringContexts spring, ClusterView cluster) {

  void method() throws Exception {
    String topic = cluster.topics().topic("transactional", 1);

    try (var context = spring.open(Transactions.class)) {
      Sender sender = context.getBean(Sender.class);
      sender.send(topic, "1");
      try {
        sender.send(topic, "2");
        check(false, "the method did not fail");
      } catch (PlannedFailure expected) {
        sender.send(topic, "3");
      }
    }

    equal(cluster.values(topic), List.of("1", "3"));
    equal(cluster.abortedCount(topic), 1);
  }

  void listener() throws Exception {
    String input = cluster.topics().topic("relayed", 1);
    String output = cluster.topics().topic("relayed-copy", 1);

    try (var context = spring.open(Transactions.class, Relay.class)) {
      SpringContexts.send(context, input, 0, SpringContexts.numbers(0, 5));
      cluster.awaitCommitted("relay", input);
    }

    equal(cluster.values(output), SpringContexts.numbers(0, 5));
    equal(cluster.abortedCount(output), 1);
  }

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  static class Transactions {
    @Bean
    KafkaTemplate<String, String> transactionalTemplate(
        ProducerFactory<String, String> producers, @Value("${prefix}-") String prefix) {
      return new KafkaTemplate<>(producers, Map.of("transactional.id", prefix));
    }

    @Bean
    KafkaTransactionManager<String, String> transactionManager(
        @Qualifier("transactionalTemplate") KafkaTemplate<String, String> template) {
      return new KafkaTransactionManager<>(template.getProducerFactory());
    }

    @Bean
    Sender sender(@Qualifier("transactionalTemplate") KafkaTemplate<String, String> template) {
      return new Sender(template);
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> transactionalContainers(
        ConsumerFactory<String, String> consumers,
        KafkaTransactionManager<String, String> transactions) {
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setConsumerFactory(consumers);
      factory.getContainerProperties().setKafkaAwareTransactionManager(transactions);
      return factory;
    }
  }

  /// Fails once: when it has written "2" for the first time.
  static class Sender {
    private final KafkaTemplate<String, String> template;
    private final AtomicBoolean due = new AtomicBoolean(true);

    Sender(KafkaTemplate<String, String> template) {
      this.template = template;
    }

    @Transactional
    public void send(String topic, String value) {
      template.send(topic, value).join();
      if (value.equals("2") && due.getAndSet(false)) {
        throw new PlannedFailure();
      }
    }
  }

  static class Relay {
    private final Sender sender;
    private final String output;

    Relay(Sender sender, @Value("${prefix}-relayed-copy") String output) {
      this.sender = sender;
      this.output = output;
    }

    @Transactional
    @KafkaListener(
        topics = "${prefix}-relayed",
        groupId = "${prefix}-relay",
        containerFactory = "transactionalContainers")
    public void relay(String value) {
      sender.send(output, value);
    }
  }

  private static final class PlannedFailure extends RuntimeException {}
}
