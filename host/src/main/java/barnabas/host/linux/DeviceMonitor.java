package barnabas.host.linux;

import barnabas.host.os.HostMeter;
import barnabas.host.os.HostMeter.CounterReading;
import barnabas.wire.DescribeActivityResponse.DeviceRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Samples the [BlockDevice] of each log directory on a thread of its own. Any thread may read the
/// results.
public final class DeviceMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceMonitor.class);

  /// Keeps the first sample out of the node's start.
  private static final long START_DELAY_MS = 2_000;

  private static final long INTERVAL_MS = 10_000;

  private final List<Path> directories;
  private final HostMeter meter;
  private final Map<String, DeviceRow> loads = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("device-monitor").daemon().factory());

  public DeviceMonitor(List<Path> directories, HostMeter meter) {
    this.directories = directories;
    this.meter = meter;
  }

  public void start() {
    var _ = timer.schedule(this::beginSampling, START_DELAY_MS, TimeUnit.MILLISECONDS);
  }

  public void stop() {
    timer.shutdownNow();
  }

  /// The load of a directory's device in the last interval; null if it is unknown.
  public @Nullable DeviceRow load(String directory) {
    return loads.get(directory);
  }

  private void beginSampling() {
    meter.gauges("devices", this::gauges);
    for (Path given : directories) {
      Path directory = given.toAbsolutePath().normalize();
      try {
        if (BlockDevice.of(directory) instanceof BlockDevice device) {
          Runnable task = () -> sample(directory.toString(), device, System.nanoTime());
          var _ = timer.scheduleWithFixedDelay(task, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
      } catch (IOException e) {
        LOG.debug("the device of {} is unknown", directory, e);
      }
    }
  }

  void sample(String directory, BlockDevice device, long atNanos) {
    try {
      if (device.sample(atNanos) instanceof DeviceRow load) {
        loads.put(directory, load);
        return;
      }
    } catch (IOException e) {
      LOG.debug("the load of the device of {} is unknown", directory, e);
    }
    loads.remove(directory);
  }

  List<CounterReading> gauges() {
    List<CounterReading> gauges = new ArrayList<>();
    loads.forEach(
        (directory, load) -> {
          gauges.add(gauge("device_busy_percent", directory, 100 * load.busyShare()));
          gauges.add(gauge("device_bytes_per_second", directory, load.bytes()));
          gauges.add(gauge("device_operations_per_second", directory, load.operations()));
          for (String limit : BlockDevice.LIMITS) {
            var labels = List.of("directory", directory, "limit", limit);
            gauges.add(
                new CounterReading("device_saturated", labels, limit.equals(load.limit()) ? 1 : 0));
          }
        });
    return gauges;
  }

  private static CounterReading gauge(String name, String directory, double value) {
    return new CounterReading(name, List.of("directory", directory), Math.round(value));
  }
}
