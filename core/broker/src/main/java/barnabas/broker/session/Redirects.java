package barnabas.broker.session;

/// The state of a client's redirects to other brokers. Owned by its session.
public final class Redirects {
  private boolean turnedAway;
  private boolean fetchRefused;

  /// Notes whether the client was redirected to another leader that this broker does not know.
  public void turnedAway(boolean was) {
    turnedAway = was;
  }

  /// Whether that has happened since the client last got metadata.
  public boolean isTurnedAway() {
    return turnedAway;
  }

  /// Records whether a fetch response had an error together with a preferred replica.
  public void fetchRefused(boolean was) {
    fetchRefused = was;
  }

  /// Whether the last answer to a fetch had that.
  public boolean wasFetchRefused() {
    return fetchRefused;
  }
}
