package barnabas.sql.topic;

import barnabas.application.Cluster;
import barnabas.testkit.Barnabas;
import org.junit.jupiter.api.AfterEach;

/// A real broker for each test, and a connection to it.
abstract class BrokerFixture {
  final Barnabas broker = Barnabas.start();
  final Cluster cluster = Cluster.at(broker.bootstrapServers());

  @AfterEach
  void close() {
    cluster.close();
    broker.close();
  }
}
