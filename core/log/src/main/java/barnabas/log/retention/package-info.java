/// The clock that retention follows, and the values that retention reports. The policy itself is
/// `barnabas.log.Retention`.
///
/// Start with [TrustedClock]. A deletion cannot be undone, so retention must not follow a wall
/// clock that is wrong. After a jump of more than five minutes, the trusted time is the earlier of
/// the new time and the continued old time, until the new time has been stable for an hour. For
/// example, a clock that is a year ahead for ten minutes deletes nothing early.
///
/// [LogRemoval] is a range of records that retention has deleted. [SegmentRetentionInfo] has the
/// properties of a segment that decide when a given record is deleted.
@org.jspecify.annotations.NullMarked
package barnabas.log.retention;
