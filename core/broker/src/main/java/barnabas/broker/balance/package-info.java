/// Balancing of leaders and replicas by traffic and size (ADR 31).
///
/// Start with [BalancePlanner], a pure function from the brokers' loads to a [BalancePlan]. The
/// command `cluster balance` calls it too. [LoadMeter] measures one broker, and [AutoBalancer]
/// measures, plans and reassigns while `balance.enable` is set.
@NullMarked
package barnabas.broker.balance;

import org.jspecify.annotations.NullMarked;
