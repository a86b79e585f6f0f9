package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A broker and a cluster with TLS, logins and ACLs.
@Tag("slow")
class SecuredTest {
  @Test
  void aUserSeesWhatIsAllowedUntilTheBrokerIsCleared() throws Exception {
    try (var broker =
            Barnabas.builder()
                .acls()
                .user("shop", "a\"b\\c")
                .topic("shop-orders")
                .topic("wages")
                .start();
        var shop = Admin.create(broker.clientProperties("shop"))) {
      broker.allow("shop", "describe", "topic:shop-*");
      assertThat(shop.listTopics().names().get()).containsExactly("shop-orders");

      broker.clear();

      assertThat(shop.listTopics().names().get()).isEmpty();
    }
  }

  @Test
  void aWrongPasswordIsRefused() {
    try (var broker = Barnabas.builder().user("shop", "right").start()) {
      var properties = broker.clientProperties("shop");
      properties.compute(
          "sasl.jaas.config", (_, line) -> line.toString().replace("right", "wrong"));

      try (var shop = Admin.create(properties)) {
        assertThatThrownBy(() -> shop.listTopics().names().get())
            .hasCauseInstanceOf(SaslAuthenticationException.class);
      }
    }
  }

  @Test
  void aSecuredClusterFailsOver() throws Exception {
    try (var cluster =
        Barnabas.builder().nodes(3).tls().acls().user("shop", "secret").topic("orders").start()) {
      cluster.allow("shop", "WRITE", "topic:orders");
      try (var producer =
              new KafkaProducer<>(
                  cluster.clientProperties("shop"),
                  new StringSerializer(),
                  new StringSerializer());
          var consumer = Clients.consumer(cluster, "readers")) {
        Clients.send(producer, "orders", "before");
        int leader = cluster.leader("orders", 0);

        cluster.kill(leader);
        Clients.send(producer, "orders", "after");
        cluster.revive(leader);

        consumer.subscribe(List.of("orders"));
        assertThat(Clients.values(consumer, 2)).containsExactly("before", "after");
        assertThatThrownBy(() -> Clients.send(producer, "wages", "more"))
            .hasCauseInstanceOf(TopicAuthorizationException.class);
      }
    }
  }
}
