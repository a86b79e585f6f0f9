package barnabas.sql.engine;

/// What travels from an [Intake] through the stages of a [Dataflow].
///
/// @param stage the one that it is for; earlier ones pass it on. After the last it is [#DONE]
/// @param key packets with equal keys share a stage's state; empty if it is done
/// @param payload if it is done, a [Result]
@SuppressWarnings("ArrayRecordComponent")
public record Packet(int stage, byte[] key, byte[] payload) {
  public static final int DONE = Integer.MAX_VALUE;

  /// Takes packets.
  public interface Output {
    void accept(Packet packet);
  }

  public static Packet done(Result result) {
    return new Packet(DONE, new byte[0], result.bytes());
  }
}
