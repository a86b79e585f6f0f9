/// The clock that retention follows, and the values that retention reports. The policy itself is
/// `barnabas.log.Retention`.
///
/// Start with [TrustedClock]. A deletion cannot be undone, so retention must not follow a wall
/// clock that is wrong. When the wall clock jumps by more than five minutes, the old time keeps
/// running beside the new time. Retention uses the earlier of the two, until the new time has been
/// stable for an hour. For example, a clock that is a year ahead for ten minutes deletes nothing
/// early.
///
/// [LogRemoval] is a range of records that retention has deleted. [SegmentRetentionInfo] has the
/// properties of a segment that decide when a given record is deleted.
@org.jspecify.annotations.NullMarked
package barnabas.log.retention;
