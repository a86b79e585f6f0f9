package barnabas.host.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Tests the information that one release gets from another's `start --check`.
class ReleaseTest {
  @Test
  void theLineThatOtherReleasesReadStaysAsItIs() {
    var release = new Release("0.2.0~1.abc", (short) 12);

    assertThat(release.line())
        .isEqualTo("Barnabas 0.2.0~1.abc, which knows barnabas.version up to 12");
    assertThat(Release.ofCheck("Release\n  " + release.line() + "\n")).isEqualTo(release);
  }
}
