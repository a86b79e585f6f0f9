package barnabas.coordinator.transaction;

import barnabas.wire.MalformedMessageException;

/// The state of a transactional id's latest transaction.
enum TransactionState {
  /// There was none since the producer started.
  EMPTY(0, "Empty"),
  ONGOING(1, "Ongoing"),
  /// The outcome is decided; markers may be missing.
  PREPARE_COMMIT(2, "PrepareCommit"),
  PREPARE_ABORT(3, "PrepareAbort"),
  /// All markers are written.
  COMPLETE_COMMIT(4, "CompleteCommit"),
  COMPLETE_ABORT(5, "CompleteAbort");

  /// As it is stored.
  final byte code;

  /// The name that clients see.
  final String kafkaName;

  TransactionState(int code, String kafkaName) {
    this.code = (byte) code;
    this.kafkaName = kafkaName;
  }

  static TransactionState of(byte code) {
    for (TransactionState state : values()) {
      if (state.code == code) {
        return state;
      }
    }
    throw new MalformedMessageException("unknown transaction state " + code);
  }

  /// Without an ongoing transaction, an abort fences a first batch that is still in flight.
  boolean mayBecome(TransactionState next) {
    return switch (this) {
      case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT ->
          next == EMPTY || next == ONGOING || next == PREPARE_ABORT;
      case ONGOING -> next.isOpen();
      case PREPARE_COMMIT -> next == COMPLETE_COMMIT;
      case PREPARE_ABORT -> next == COMPLETE_ABORT;
    };
  }

  boolean isPrepared() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /// Whether it may hold readers back.
  boolean isOpen() {
    return this == ONGOING || isPrepared();
  }

  /// Whether this outcome is decided.
  boolean isDecided(boolean committed) {
    return committed
        ? this == PREPARE_COMMIT || this == COMPLETE_COMMIT
        : this == PREPARE_ABORT || this == COMPLETE_ABORT;
  }
}
