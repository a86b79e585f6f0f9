/// Groups, open transactions, and the plans that reset or trim offsets.
///
/// Start with [OffsetPlan].
@org.jspecify.annotations.NullMarked
package barnabas.admin.offsets;
