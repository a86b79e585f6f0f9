package barnabas.bench;

import barnabas.harness.CloudVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Measures two loads on emulated volumes that differ only in their bandwidth, and plots the rate
/// and the CPU time over it. A single disk would hide where a broker's lead begins and ends.
final class Bandwidths {
  private static final List<Integer> MIB_PER_SECOND = List.of(60, 125, 200, 300);

  /// So many that the bandwidth is the limit.
  private static final int OPERATIONS_PER_SECOND = 16_000;

  /// That of a cloud volume.
  private static final int LATENCY_MICROS = 700;

  private static final List<Curve> CURVES =
      List.of(
          curve("15 KiB to 6 partitions", name -> new ProduceRow(name, 4, 5, 6, 15, 1015)),
          curve("15 KiB to 20 of 100", name -> new ProduceRow(name, 4, 5, 20, 5, 15, 1015)));

  static CloudVolume.Type volume(int index) {
    return new CloudVolume.Type(
        MIB_PER_SECOND.get(index), OPERATIONS_PER_SECOND, LATENCY_MICROS, "xfs");
  }

  static void measure(Options options, Path scratch, Results results, Path picture)
      throws IOException, InterruptedException {
    for (int index = 0; index < MIB_PER_SECOND.size(); index++) {
      List<Row> rows = new ArrayList<>();
      for (Curve curve : CURVES) {
        rows.add(curve.points().get(index).row());
      }
      new Rounds(options.on(volume(index), rows), scratch, results).run();
    }
    if (results.isComplete()) {
      List<Curve> panels = new ArrayList<>(CURVES);
      CURVES.forEach(curve -> panels.add(curve.showing(Row.CPU_PER_GB)));
      Files.writeString(picture, Plot.of(panels, results));
    }
  }

  private static Curve curve(String load, Function<String, Row> row) {
    return new Curve(
        load,
        "the disk's MiB/s",
        Row.MB_PER_SECOND,
        MIB_PER_SECOND.stream()
            .map(
                mib -> new Curve.Point(mib, row.apply("%s, disk of %d MiB/s".formatted(load, mib))))
            .toList());
  }

  private Bandwidths() {}
}
