/// The log of one partition: appending, reading, new segments, retention and truncation.
///
/// Begin with [barnabas.log.PartitionLog]. What a log is lies in its [barnabas.log.LogState],
/// [barnabas.log.LogOffsets] and [barnabas.log.Segments]; the other classes work on these. An
/// append goes through the [barnabas.log.AppendQueue] into its [barnabas.log.Segment] and the
/// journal. A log is owned by its partition's loop. What reads or changes files on behalf of that
/// loop is a disk task: it gets values, gives values back, and can be interrupted anywhere and done
/// again.
///
/// The packages beneath: `file`, `producer`, `journal` and `recovery` are used by this one,
/// `compaction` and `directory` use it. A program begins with
/// [barnabas.log.directory.LogDirectory#open].
///
/// Never: an acknowledgement before its sync, a failed sync that is believed, a committed record
/// cut away because it is damaged, a byte served that was not checked in this process, an offset
/// given twice.
@org.jspecify.annotations.NullMarked
package barnabas.log;
