package barnabas.replica;

/// Producers' appends that are in the log and wait across a new leader epoch of the same leader, as
/// when a reassignment removes a follower. If they were refused, a producer without idempotence
/// would store them again. Owned by the partition's loop.
record CarriedAppends(ParkedAppends untilCommitted, ParkedAppends untilSafe) {
  CarriedAppends() {
    this(new ParkedAppends(), new ParkedAppends());
  }

  void refuse(AppendAnswer answer) {
    untilCommitted.refuseBehind(-1, answer);
    untilSafe.refuseBehind(-1, answer);
  }
}
