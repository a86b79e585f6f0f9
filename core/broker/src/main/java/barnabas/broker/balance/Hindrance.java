package barnabas.broker.balance;

/// The reason why a plan lacks a step that would relieve the broker with the most load.
enum Hindrance {
  REPLICA_LIMIT("a broker with less has reached its max.broker.partitions"),
  SPACE("a broker with less has too little free space"),
  LARGE_COPIES("a broker with less receives enough large replicas already"),
  COOL_DOWN("partitions that would help were reassigned within balance.cooldown.ms"),
  LEADERS("leaders may not move"),
  RACKS("a move would leave a partition in fewer racks"),
  EARLIER_GOAL("a move would make the traffic less even"),
  WEIGHT("each partition that could move has too much of that load, or too little to be worth it"),
  LATER_PLAN("another run can move more");

  private final String text;

  Hindrance(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }
}
