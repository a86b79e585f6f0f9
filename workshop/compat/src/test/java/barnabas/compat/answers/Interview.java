package barnabas.compat.answers;

import barnabas.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// What came of scripts that were played at both brokers at once.
///
/// @param differences between the answers, each with the versions that have it
/// @param unasked the APIs that both serve and no question was about
record Interview(Map<Difference, List<Short>> differences, Set<ApiKey> unasked) {
  /// Plays scripts.
  ///
  /// @param kafka the address of an Apache Kafka
  /// @param barnabas that of a Barnabas
  /// @param user who asks at the start of each script; empty for no login
  static Interview play(List<Script> scripts, String kafka, String barnabas, String user)
      throws Exception {
    try (var theirs = new Requester(kafka, user);
        var ours = new Requester(barnabas, user);
        ExecutorService threads = Executors.newFixedThreadPool(2)) {
      theirs.agree(ours.served());
      ours.agree(theirs.served());
      var both = new ArrayList<CompletableFuture<Void>>();
      for (Requester asker : List.of(theirs, ours)) {
        both.add(CompletableFuture.runAsync(() -> play(scripts, asker, user), threads));
      }
      both.forEach(CompletableFuture::join);
      return new Interview(Difference.between(theirs.answers(), ours.answers()), ours.unasked());
    }
  }

  private static void play(List<Script> scripts, Requester asker, String user) {
    for (Script script : scripts) {
      asker.begin(script.name(), user);
      try {
        script.questions().ask(asker);
      } catch (Requester.NoAnswerException e) {
        // Noted with the question; those behind it are not asked.
        continue;
      } catch (Exception e) {
        throw new IllegalStateException(script.name() + " ended early", e);
      }
    }
  }
}
