package barnabas.quorum.raft;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The Raft state that a node must persist besides its log.
///
/// @param vote the node that it voted for in this term
/// @param outdated whether its disk may have lost votes or entries. If so, it counts towards no
///   majority until a leader readmits it
public record Ballot(int term, @Nullable NodeKey vote, boolean outdated) {
  /// The ballot of an empty disk.
  public static final Ballot FIRST = new Ballot(0, null, false);

  /// Handwritten for the same reason as [NodeKey#equals].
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
