package barnabas.broker.api.transaction;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for transactions.
public final class TransactionApis {
  private TransactionApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext parts) {
    handlers.add(ApiKey.INIT_PRODUCER_ID, new InitProducerIdHandler(parts));
    handlers.add(ApiKey.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(parts));
    handlers.add(ApiKey.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(parts));
    handlers.add(ApiKey.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(parts));
    handlers.add(ApiKey.END_TXN, new EndTxnHandler(parts));
    handlers.add(ApiKey.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(parts));
    handlers.add(ApiKey.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(parts));
    handlers.add(ApiKey.LIST_TRANSACTIONS, new ListTransactionsHandler(parts));
  }
}
