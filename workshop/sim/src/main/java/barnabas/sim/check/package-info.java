/// Checkers that verify the product's guarantees, one checker per file. Each is owned by the
/// simulation that it observes. Start with [Checker].
///
/// A checker receives all observations in order and keeps its own model. It throws a
/// [barnabas.sim.check.Violation] at the event that violates its property, or at the end of the
/// simulation. It does not know how the broker works. An outcome that no client has learned is
/// *open*: the operation may have taken effect, may do so later, or never.
///
/// The checkers of each guarantee; those of queues are in [barnabas.sim.queue]:
/// - Durability: [AcknowledgedIsReadable], [NothingReadVanishes], [CompactionKeeps]
/// - Order: [OneValuePerOffset], [RealTimeOrder], [OrderPerProducer], [ReadersGoForward],
///   [WatermarksRise], [AnswersInOrder]
/// - Idempotence: [NoDuplicates]
/// - Transactions: [AllOrNothing], [OnlyCommittedIsRead], [OffsetsGoWithRecords],
///   [SumsAreConserved]
/// - Groups: [CommittedOffsets], [NoStaleGeneration], [OneOwner], [OneReader], [OnlyReadersCommit],
///   [EpochsRise], [MembersStay], [GroupsMissNothing]
/// - Metadata: [MetadataIsKept], [StateSurvivesRestart]
/// - Integrity: [DamageIsNotServed]
@org.jspecify.annotations.NullMarked
package barnabas.sim.check;
