package barnabas.bench.load;

import java.util.Optional;

/// Parses the counters of CPU time, disk traffic and dirty pages in Linux's `/proc`; see proc(5).
public final class KernelCounters {
  /// USER_HZ.
  private static final double TICKS_PER_SECOND = 100;

  /// The unit of `/proc/diskstats`, whatever the device's own sector size.
  private static final int COUNTER_UNIT_BYTES = 512;

  /// The bytes that a block device has transferred since boot.
  public record DeviceBytes(long read, long written) {}

  /// The CPU time of all cores since boot: user, nice, system, irq and softirq. Idle, iowait and
  /// steal are not work, and guest time is a part of user time.
  ///
  /// @param stat the text of `/proc/stat`
  public static double machineCpuSeconds(String stat) {
    return ticks(fields(stat, "cpu"), 1, 2, 3, 6, 7) / TICKS_PER_SECOND;
  }

  /// The CPU time of a process, and of its children that have ended.
  ///
  /// @param stat the text of `/proc/PID/stat`
  public static double processCpuSeconds(String stat) {
    return ticks(afterName(stat), 11, 12, 13, 14) / TICKS_PER_SECOND;
  }

  /// The CPU time of a thread of HotSpot's JIT compilers, or 0 for any other thread.
  ///
  /// @param stat the text of `/proc/PID/task/TID/stat`, which has 15 letters of the name
  public static double compilerCpuSeconds(String stat) {
    return stat.contains(" CompilerThre)") ? ticks(afterName(stat), 11, 12) / TICKS_PER_SECOND : 0;
  }

  /// The command's name, in parentheses, may contain spaces and parentheses.
  private static String[] afterName(String stat) {
    return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
  }

  /// @param diskstats the text of `/proc/diskstats`
  /// @param device a file's `st_dev`
  /// @return empty if the file system has no block device of its own, as with tmpfs or an overlay
  public static Optional<DeviceBytes> deviceBytes(String diskstats, long device) {
    String major = String.valueOf((device >>> 8) & 0xfff);
    String minor = String.valueOf((device & 0xff) | ((device >>> 12) & 0xfff00));
    return diskstats
        .lines()
        .map(KernelCounters::words)
        .filter(words -> words[0].equals(major) && words[1].equals(minor))
        .findFirst()
        .map(
            words ->
                new DeviceBytes(
                    Long.parseLong(words[5]) * COUNTER_UNIT_BYTES,
                    Long.parseLong(words[9]) * COUNTER_UNIT_BYTES));
  }

  /// The number of dirty pages at which write-back begins, by `vm.dirty_background_ratio`.
  ///
  /// @param vmstat the text of `/proc/vmstat`
  public static long writeBackThresholdPages(String vmstat) {
    return Long.parseLong(fields(vmstat, "nr_dirty_background_threshold")[1]);
  }

  private static String[] fields(String text, String name) {
    return text.lines()
        .map(KernelCounters::words)
        .filter(words -> words[0].equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the kernel reports no " + name));
  }

  private static String[] words(String line) {
    return line.strip().split(" +", -1);
  }

  private static long ticks(String[] fields, int... indexes) {
    long sum = 0;
    for (int index : indexes) {
      sum += Long.parseLong(fields[index]);
    }
    return sum;
  }

  private KernelCounters() {}
}
