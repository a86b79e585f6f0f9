/// The cluster's state machine: brokers, topics, leaders and configs.
///
/// Start with [Metadata], through which every node reaches the active [Controller]. A [Command]
/// decides on a change, as events (`src/main/schema/Event.data`). The controller proposes them to
/// the quorum, and answers once they are committed. Committed events produce the next immutable
/// [ClusterImage] and a [ClusterDelta]; every loop receives both. The same code applies committed,
/// replayed and pending events.
///
/// [BrokerSessions] tracks which brokers are alive, and [Eligibility] decides which replicas may
/// lead (ADR 15).
///
/// [ConfigCatalogue] lists all topic and broker config keys, [Configs] resolves their effective
/// values, and [TopicSettings] holds a topic's parsed values.
///
/// The quorum's loop owns [Metadata] and its parts; images and commands are immutable. Nothing here
/// acts on an uncommitted event, or depends on a partition's records.
///
/// `docs/format/metadata-log.md` specifies the format of events.
@org.jspecify.annotations.NullMarked
package barnabas.metadata;
