package barnabas.quorum.raft;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a node must not forget, besides its log.
///
/// @param vote whom it voted for in that term
/// @param outdated whether its disk may have forgotten votes or entries. It is then part of no
///   majority, until a leader readmits it
public record Ballot(int term, @Nullable NodeKey vote, boolean outdated) {
  /// That of an empty disk.
  public static final Ballot FIRST = new Ballot(0, null, false);

  /// Spelled out for the same reason as [NodeKey#equals].
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Ballot ballot
        && term == ballot.term
        && Objects.equals(vote, ballot.vote)
        && outdated == ballot.outdated;
  }

  @Override
  public int hashCode() {
    return term;
  }
}
