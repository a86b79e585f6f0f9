package barnabas.log.cache;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PagePoolTest {
  @Test
  void aLargeAppendTakesNoDirectMemoryOfTheJvm() {
    var world = new SimWorld(1);
    var node = world.node("n");
    var loop = node.loop("loop");
    var pool = new PagePool(loop, node.disk("data"), CacheSettings.DEFAULT);
    List<Page> pages = new ArrayList<>();
    Runnable append =
        () -> {
          if (pages.isEmpty() && !pool.awaitsSlab(100 * CacheSettings.DEFAULT.pageBytes())) {
            Stream.generate(pool::take).limit(100).forEach(pages::add);
          }
        };
    pool.onRelease(append);

    loop.post(append);
    world.runFor(1_000);

    assertThat(pages).hasSize(100).allMatch(page -> page.slab != null);
  }
}
