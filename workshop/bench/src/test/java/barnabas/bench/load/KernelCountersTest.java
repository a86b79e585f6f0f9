package barnabas.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import barnabas.bench.load.KernelCounters.DeviceBytes;
import org.junit.jupiter.api.Test;

class KernelCountersTest {
  private static final String DISKSTATS =
      """
         7       0 loop0 1 2 3 4 5 6 7 8 0 9 10
       254       0 vda 11 12 1000 14 15 16 3000 18 1 19 20 21 22 9000 24 25 26
       259     300 nvme0n1p3 11 12 2 14 15 16 4 18 1 19 20
      """;

  @Test
  void theMachinesCpuTimeLeavesOutIdleIowaitStealAndGuests() {
    String stat = "cpu  100 200 400 9000 8000 800 1600 7000 50 60\ncpu0 1 1 1 1 1 1 1 1 1 1\n";

    assertThat(KernelCounters.machineCpuSeconds(stat)).isEqualTo(31);
  }

  @Test
  void theCpuTimeOfAProcessIncludesEndedChildrenWhateverItsName() {
    String stat = "42 (a) b (c) S 1 42 42 0 -1 4194304 90 91 92 93 100 200 400 800 20 0 30";

    assertThat(KernelCounters.processCpuSeconds(stat)).isEqualTo(15);
  }

  @Test
  void compilerCpuTimeCountsOnlyCompilerThreads() {
    String stat = "42 (%s) S 1 42 42 0 -1 4194304 90 91 92 93 100 200 400 800 20 0 30";

    assertThat(KernelCounters.compilerCpuSeconds(stat.formatted("C2 CompilerThre"))).isEqualTo(3);
    assertThat(KernelCounters.compilerCpuSeconds(stat.formatted("VM Thread"))).isZero();
  }

  @Test
  void aDeviceIsFoundByItsMajorAndMinorNumber() {
    assertThat(KernelCounters.deviceBytes(DISKSTATS, 0xfe00))
        .contains(new DeviceBytes(512_000, 1_536_000));
    assertThat(KernelCounters.deviceBytes(DISKSTATS, 0x11032c))
        .contains(new DeviceBytes(1024, 2048));
  }

  @Test
  void aFileSystemWithoutADeviceHasNoCounters() {
    assertThat(KernelCounters.deviceBytes(DISKSTATS, 0x1b)).isEmpty();
  }

  @Test
  void theThresholdForWriteBackIsTheBackgroundOne() {
    String vmstat = "nr_dirty 4\nnr_dirty_threshold 1200\nnr_dirty_background_threshold 600\n";

    assertThat(KernelCounters.writeBackThresholdPages(vmstat)).isEqualTo(600);
    assertThatIllegalStateException()
        .isThrownBy(() -> KernelCounters.writeBackThresholdPages("nr_dirty 4\n"));
  }
}
