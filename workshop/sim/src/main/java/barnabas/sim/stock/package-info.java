/// Models of kafka-clients and librdkafka for the simulator: their retries, reconnects and epochs,
/// which are less careful than those of Barnabas' own client. Start with [StockProducer] and
/// [StockConsumer].
@NullMarked
package barnabas.sim.stock;

import org.jspecify.annotations.NullMarked;
