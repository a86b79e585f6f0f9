/// Tiered storage on a loop: uploads, retention, compaction and reads of the object store (ADR 36).
/// The store is slow and charges for each request. So the cluster's metadata has a *pointer* to
/// each partition's manifest, and an ordinary start or election needs no request to the store.
///
/// Start with [Tiering], which checks its loop's partitions for due work. [TierPolicy] decides the
/// next change without I/O, [TierJobs] runs a few changes at a time, and a [TierJob] is one change:
///
/// ```
/// leader        stores offsets 1000 to 1999 as an object, and then manifest 8
/// controller    moves the pointer from manifest 7 to 8, in the current leader epoch only
/// each replica  sees the pointer, so local retention may delete records below 2000
/// Sweeper       later deletes manifest 7, which is obsolete
/// ```
///
/// Only leaders read from the store. A fetch below the local log goes to the partition's
/// [RemoteReader], which finds the object through the [IndexCache] and starts a [Download]. The
/// fetch waits as it does for new records, so its other partitions are not delayed. Downloads of a
/// sequential reader grow and run ahead, within the loop's [DownloadMemory].
///
/// [Compactions] schedules compaction in the store. [Continuation] picks the manifest when the
/// pointer may be outdated, and [TieringEnd] handles a topic whose tiering is switched off.
///
/// - An [UploadRange] has only synced records below the last stable offset, so the store never
///   holds a record that an ordinary fail-over removes. Ranges are uploaded, not segments, because
///   the replicas' segments differ.
/// - The pointer moves only from the manifest on which the change was built, so a deposed leader
///   cannot overwrite its successor's work.
/// - A failed job deletes nothing, since its commit may still happen.
/// - [Sweeper] deletes only after a delay and a renewal of the store's ownership. So readers can
///   finish, and a cluster that has lost the store deletes nothing that the new owner needs (ADR
///   43). Until an upgrade from 0.4 is finalized, there are no renewals to wait for.
@org.jspecify.annotations.NullMarked
package barnabas.replica.tier;
