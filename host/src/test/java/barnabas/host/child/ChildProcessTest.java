package barnabas.host.child;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.sockets.HostLoop;
import barnabas.world.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChildProcessTest implements Child.Listener {
  private final List<Message> heard = new ArrayList<>();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  @Test
  void aMessageThatIsTooLongIsNotTakenForAShorterOne() throws Exception {
    HostLoop loop =
        HostLoop.blocking("connect", Meter.NONE, (_, bug) -> exit.completeExceptionally(bug));
    Message endless =
        Message.of(Kind.SAMPLE, "1", "m", "connector", "ü".repeat(6_000), "task", "0");
    Message whole = Message.of(Kind.INFO, "a line\nand another");

    try {
      ChildProcess.start(List.of("head", "-n", "2"), List.of(endless, whole), loop, this);
      assertThat(exit.get(60, TimeUnit.SECONDS)).isZero();
    } finally {
      loop.stop();
    }

    assertThat(heard).containsExactly(whole);
  }

  @Override
  public void onMessage(Message message) {
    heard.add(message);
  }

  @Override
  public void onExit(int exitCode) {
    exit.complete(exitCode);
  }
}
