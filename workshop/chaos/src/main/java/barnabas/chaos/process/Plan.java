package barnabas.chaos.process;

import java.nio.file.Path;

/// The options of a chaos run.
///
/// @param home the folder of the broker's launcher
/// @param earlier the launcher of the release that upgrades begin with; empty if there is none
/// @param folder takes everything that it leaves behind
/// @param only the kinds of story that are played in turn, with commas; empty for all
/// @param nodes of a cluster, 3 or 5; 0 to draw it
/// @param faults chooses those of a cluster, see `ClusterCalamities.named`
/// @param seconds how long it takes, drains included, about
/// @param storySeconds how long the clients of a story are ruined
/// @param restMs how long the broker is left alone between two things that befall it, on average
/// @param pauseMs how long writers rest between bursts, on average
public record Plan(
    Path home,
    String earlier,
    Path folder,
    long seed,
    String only,
    int nodes,
    String faults,
    long seconds,
    long storySeconds,
    int restMs,
    int pauseMs) {
  public Plan of(Path otherHome, Path otherFolder, String kind) {
    return new Plan(
        otherHome,
        earlier,
        otherFolder,
        seed,
        kind,
        nodes,
        faults,
        seconds,
        storySeconds,
        restMs,
        pauseMs);
  }

  public String launcher() {
    return home.resolve("barnabas").toString();
  }
}
