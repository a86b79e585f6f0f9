package barnabas.bench;

import barnabas.bench.load.KernelCounters;
import barnabas.bench.load.KernelCounters.DeviceBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Measures what a load costs the whole machine. The kernel writes the page cache back in its own
/// threads, so a broker's process is charged for only a part of the work that it causes.
///
/// @param brokers that are under load
/// @param idle the other contenders, whose CPU time does not count
/// @param folder on the file system of the brokers' data
record Meter(List<BrokerProcess> brokers, List<BrokerProcess> idle, Path folder) {
  static final String WRITTEN_PER_BYTE = "bytes to the device per byte";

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
      double generatorCpuSeconds,
      Optional<DeviceBytes> device) {

    /// For loads that take turns, where the machine's counters can't be divided among the brokers.
    Usage ofBrokersAlone() {
      return new Usage(
          seconds, brokerCpuSeconds, brokerCpuSeconds, generatorCpuSeconds, Optional.empty());
    }

    /// Adds the figures that every produce row has.
    void addProduceFigures(Map<String, Double> figures, double acceptedBytes) {
      device.ifPresent(bytes -> figures.put(WRITTEN_PER_BYTE, bytes.written() / acceptedBytes));
      addCpuShares(figures);
    }

    /// Adds the figures that show whether the broker or the load generator is the limit.
    void addCpuShares(Map<String, Double> figures) {
      figures.put("broker process, % of a core", brokerCpuSeconds / seconds * 100);
      figures.put("load generator, % of a core", generatorCpuSeconds / seconds * 100);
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
        machine - generator - others,
        brokerCpuSeconds,
        generator,
        before.device.flatMap(first -> after.device.map(last -> difference(first, last))));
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
        KernelCounters.deviceBytes(
            Files.readString(Path.of("/proc/diskstats")),
            (Long) Files.getAttribute(folder, "unix:dev")));
  }
}
