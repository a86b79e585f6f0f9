package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class TaskTest {
  @Test
  void aCancelledTaskCountsUntilItsWorkHasEnded() {
    var running = new Semaphore(1);
    var end = new CompletableFuture<Integer>();
    var abandoned = new Task<Integer>(end::join, running);

    abandoned.cancel();

    assertThatThrownBy(() -> new Task<Integer>(() -> 2, running)).hasMessageContaining("too many");
    end.complete(1);
    assertThat(abandoned.await(Duration.ofSeconds(30))).isTrue();
    assertThat(new Task<Integer>(() -> 2, running).result()).isEqualTo(2);
  }
}
