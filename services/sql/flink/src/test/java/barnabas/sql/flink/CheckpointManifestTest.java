package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.flink.CheckpointManifest.Entry;
import barnabas.sql.type.Packed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The stored form of a manifest, and which files the next checkpoint sends again.
class CheckpointManifestTest {
  private static final long MIB = 1 << 20;
  private static final Entry OLD = new Entry("shared/old", 3, MIB, 0);
  private static final Entry RECENT = new Entry("shared/recent", 900, MIB, 99 * MIB);

  @Test
  void aManifestIsReadAsItWasWritten() throws IOException {
    var manifest = new CheckpointManifest("chk-7", 100 * MIB, List.of(RECENT, OLD));

    assertThat(CheckpointManifest.of(manifest.bytes())).isEqualTo(manifest);
    assertThat(manifest.firstOffset()).isEqualTo(3);
  }

  @Test
  void anUnknownVersionAndAFileOutsideTheFolderAreRefused() {
    var outside = new CheckpointManifest("chk-7", 1, List.of(new Entry("shared/../x", 0, 1, 0)));

    assertThatThrownBy(() -> CheckpointManifest.of(Packed.of(2))).hasMessageContaining("version 2");
    assertThatThrownBy(() -> CheckpointManifest.of(outside.bytes()))
        .hasMessageContaining("invalid file name");
  }

  @Test
  void aFileIsSentAgainIfItHasChangedOrHoldsBackTooMuch() {
    Map<String, Long> same = Map.of(OLD.name(), MIB, RECENT.name(), MIB);
    var small = new CheckpointManifest("chk-7", 60 * MIB, List.of(OLD));
    var large = new CheckpointManifest("chk-7", 100 * MIB, List.of(RECENT, OLD));

    assertThat(small.reusable(same)).containsExactly(OLD);
    assertThat(small.reusable(Map.of(OLD.name(), MIB + 1))).isEmpty();
    assertThat(large.reusable(same)).containsExactly(RECENT);
  }
}
