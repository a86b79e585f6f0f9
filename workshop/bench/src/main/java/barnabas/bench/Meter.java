package barnabas.bench;

import barnabas.bench.load.KernelCounters;
import barnabas.bench.load.KernelCounters.DeviceBytes;
import barnabas.harness.CloudVolume;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Measures what a load costs the whole machine. The kernel writes the page cache back in its own
/// threads, so a broker's process is charged for only a part of the work that it causes.
///
/// On emulated volumes, only the CPU time of the brokers' processes counts, because the kernel's
/// work for a broker can't be told from its work for the emulator.
///
/// @param brokers that are under load
/// @param idle the other contenders, whose CPU time does not count
/// @param dataFolders of the brokers under load
/// @param volume of each broker; null for the local disk
/// @param isSynced whether the brokers sync a record before they acknowledge it
record Meter(
    List<BrokerProcess> brokers,
    List<BrokerProcess> idle,
    List<Path> dataFolders,
    CloudVolume.@Nullable Type volume,
    boolean isSynced) {
  static final String WRITTEN_PER_BYTE = "bytes to the device per byte";
  static final String BANDWIDTH_SHARE = "share of the volume's bandwidth";

  /// The counters at one moment.
  record Reading(
      long nanos,
      double machineCpuSeconds,
      double generatorCpuSeconds,
      double idleBrokersCpuSeconds,
      Optional<DeviceBytes> device) {}

  /// The cost of a period.
  ///
  /// @param cpuSeconds of the machine, less the load generator and the idle contenders
  /// @param brokerCpuSeconds of the brokers' processes alone
  /// @param device empty if unknown
  record Usage(
      double seconds,
      double cpuSeconds,
      double brokerCpuSeconds,
      double compilersPercent,
      double generatorCpuSeconds,
      Optional<DeviceBytes> device,
      CloudVolume.@Nullable Type volume) {

    /// For loads that take turns, where the machine's counters can't be divided among the brokers.
    Usage ofBrokersAlone() {
      return new Usage(
          seconds,
          brokerCpuSeconds,
          brokerCpuSeconds,
          compilersPercent,
          generatorCpuSeconds,
          Optional.empty(),
          volume);
    }

    /// Adds the figures that every produce row has.
    void addProduceFigures(Map<String, Double> figures, double acceptedBytes) {
      device.ifPresent(bytes -> figures.put(WRITTEN_PER_BYTE, bytes.written() / acceptedBytes));
      addBandwidthShare(figures, acceptedBytes);
      addCpuShares(figures);
    }

    /// Adds the figures of a row that reads a log in order.
    void addReadFigures(Map<String, Double> figures, long readBytes) {
      device.ifPresent(
          bytes ->
              figures.put("bytes from the device per byte", (double) bytes.read() / readBytes));
      addBandwidthShare(figures, (double) readBytes);
      addCpuShares(figures);
    }

    private void addBandwidthShare(Map<String, Double> figures, double recordBytes) {
      if (volume != null) {
        figures.put(BANDWIDTH_SHARE, recordBytes / seconds / volume.bytesPerSecond());
      }
    }

    /// Adds the figures that show whether the broker or the load generator is the limit.
    void addCpuShares(Map<String, Double> figures) {
      figures.put("broker process, % of a core", brokerCpuSeconds / seconds * 100);
      figures.put("JIT compilers, % of the broker's CPU time", compilersPercent);
      figures.put("load generator, % of a core", generatorCpuSeconds / seconds * 100);
    }
  }

  /// Writes the volumes' dirty pages back. A load calls this before [#begin] and before [#end], so
  /// that its period includes the write-back of its own records and of no others. On the local
  /// disk, [Retention] has that purpose. A synced broker's later writes are not waited for.
  void flushVolumes() throws IOException, InterruptedException {
    if (volume != null && !isSynced) {
      for (Path folder : dataFolders) {
        Program.output("sync", "--file-system", folder.toString());
      }
    }
  }

  Reading begin() throws IOException, InterruptedException {
    for (BrokerProcess broker : brokers) {
      broker.beginMeasuring();
    }
    return read();
  }

  Usage end(Reading before) throws IOException, InterruptedException {
    Reading after = read();
    double brokerCpuSeconds = 0;
    for (BrokerProcess broker : brokers) {
      brokerCpuSeconds += broker.endMeasuring();
    }
    double machine = after.machineCpuSeconds - before.machineCpuSeconds;
    double generator = after.generatorCpuSeconds - before.generatorCpuSeconds;
    double others = after.idleBrokersCpuSeconds - before.idleBrokersCpuSeconds;
    return new Usage(
        (after.nanos - before.nanos) / 1e9,
        volume == null ? machine - generator - others : brokerCpuSeconds,
        brokerCpuSeconds,
        WarmUp.compilersPercent(measured()),
        generator,
        before.device.flatMap(first -> after.device.map(last -> difference(first, last))),
        volume);
  }

  List<WarmUp.CpuSeconds> measured() {
    return brokers.stream().map(BrokerProcess::measured).toList();
  }

  private static DeviceBytes difference(DeviceBytes first, DeviceBytes last) {
    return new DeviceBytes(last.read() - first.read(), last.written() - first.written());
  }

  private Reading read() throws IOException {
    return new Reading(
        System.nanoTime(),
        KernelCounters.machineCpuSeconds(Files.readString(Path.of("/proc/stat"))),
        KernelCounters.processCpuSeconds(Files.readString(Path.of("/proc/self/stat"))),
        idle.stream().filter(BrokerProcess::isAlive).mapToDouble(BrokerProcess::cpuSeconds).sum(),
        deviceBytes());
  }

  /// The sum over the brokers' devices.
  private Optional<DeviceBytes> deviceBytes() throws IOException {
    var devices = new HashSet<Long>();
    for (Path folder : dataFolders) {
      devices.add((Long) Files.getAttribute(folder, "unix:dev"));
    }
    String diskstats = Files.readString(Path.of("/proc/diskstats"));
    return devices.stream()
        .flatMap(device -> KernelCounters.deviceBytes(diskstats, device).stream())
        .reduce((a, b) -> new DeviceBytes(a.read() + b.read(), a.written() + b.written()));
  }
}
