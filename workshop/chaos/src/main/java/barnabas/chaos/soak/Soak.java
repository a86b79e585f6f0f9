package barnabas.chaos.soak;

import barnabas.chaos.process.Pause;
import barnabas.harness.Folders;
import barnabas.sim.check.Violation;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Runs all workloads on one cluster, and judges the result: `FOLDER PORT MINUTES SEED`.
public final class Soak {
  private static final long REPORT_INTERVAL_MS = 180_000;
  private static final int JUDGED_MINUTES_MIN = 20;

  private Soak() {}

  public static void main(String[] args) {
    boolean passed = false;
    try {
      var report = new Report(Path.of(args[0]));
      report.print("seed " + args[3] + "; logs and samples are in " + args[0]);
      var cluster = new SoakCluster(Path.of(args[0]), Integer.parseInt(args[1]));
      run(cluster, report, Integer.parseInt(args[2]), Long.parseLong(args[3]));
      passed = report.conclude();
      cluster.stop();
      if (passed) {
        Stream.of("build", "store", "data1", "data2", "data3", "data4")
            .map(cluster::file)
            .forEach(Folders::discard);
      }
    } catch (Exception | AssertionError e) {
      System.err.print(Report.trace(e));
    }
    System.exit(passed ? 0 : 1);
  }

  private static void run(SoakCluster cluster, Report report, int minutes, long seed)
      throws Exception {
    cluster.start();
    Setup.run(cluster, report);
    var levels = new Levels();
    var turnovers = new Turnovers();
    var standby = new Standby(cluster, report);
    var sampler = new Sampler(cluster, standby, report, levels, turnovers);
    var rounds = new Rounds(report, sampler::saveEvidence);
    var source = new Source(cluster);
    startCopies(rounds, cluster, source, turnovers);
    rounds.awaitRounds(Rounds.nowMs());
    report.print("records flow, and the clock starts");
    startOtherWorkloads(rounds, cluster, source, turnovers, report);
    startStandbyChecks(rounds, standby, source, turnovers);
    var faults = new Faults(cluster, standby.link(), rounds, report, turnovers, new Random(seed));
    long startMs = Rounds.nowMs();
    long lengthMs = minutes * 60_000L;
    rounds.start("faults", 10, () -> faults.inject(startMs + lengthMs));
    rounds.start("snapshots", 5, sampler::observeSnapshots);
    rounds.start("turnovers", 30, sampler::observeTurnovers);
    rounds.start("samples", 60, () -> sampler.sample(Rounds.nowMs() - startMs));

    for (long reportMs = startMs + REPORT_INTERVAL_MS; Rounds.nowMs() < startMs + lengthMs; ) {
      Pause.ms(1_000);
      rounds.reportStalls();
      if (Rounds.nowMs() > reportMs) {
        reportMs += REPORT_INTERVAL_MS;
        report.print(
            "minute %d of %d, %d failures%n%s%nturnovers: %s%nrounds/retries: %s"
                .formatted(
                    (Rounds.nowMs() - startMs) / 60_000,
                    minutes,
                    report.failureCount(),
                    levels.latest(),
                    turnovers,
                    rounds));
      }
    }
    report.print("checking the last records");
    rounds.finish();
    try {
      standby.promote();
    } catch (Violation e) {
      report.fail("the standby: " + e.getMessage());
    }
    report.print(
        "%,d records in each partition%nturnovers: %s%nrounds/retries: %s%n%s"
            .formatted(source.sent(), turnovers, rounds, levels.table(lengthMs)));
    turnovers.tooFew(minutes).forEach(report::fail);
    if (minutes >= JUDGED_MINUTES_MIN) {
      levels.failures(lengthMs).forEach(report::fail);
    } else {
      report.print("this run is too short to judge growth");
    }
  }

  private static void startCopies(
      Rounds rounds, SoakCluster cluster, Source source, Turnovers turnovers) {
    rounds.start("source", 0, source::write);
    var copiers = new Copiers(cluster);
    for (String protocol : List.of("classic", "consumer")) {
      rounds.start(protocol + "-1", 0, () -> copiers.copy(protocol, 40));
      rounds.start(protocol + "-2", 45, () -> copiers.copy(protocol, 3));
    }
    rounds.start("streams", 0, copiers::stream);
    for (String topic : Setup.COPIES) {
      rounds.start(
          topic, 15, new CopyReader(cluster.consumer(), source, turnovers, topic)::catchUp);
    }
  }

  private static void startStandbyChecks(
      Rounds rounds, Standby standby, Source source, Turnovers turnovers) {
    rounds.start("drills", 60, () -> standby.drill(turnovers));
    for (String topic : Setup.COPIES) {
      var reader = new CopyReader(standby.consumer(), source, turnovers, topic);
      rounds.start("standby-" + topic, 30, reader::catchUp);
    }
  }

  private static void startOtherWorkloads(
      Rounds rounds, SoakCluster cluster, Source source, Turnovers turnovers, Report report) {
    rounds.start("queue", 30, new QueueWorkload(cluster, source)::catchUp);
    rounds.start("holds", 75, new HeldReader(cluster, source, turnovers)::catchUp);
    var replays = new Replays(cluster, source, report);
    rounds.start("retention", 50, () -> replays.retained(Source.NUMBERS));
    rounds.start("tiers", 55, () -> replays.retained(Source.TIERED));
    Source.COMPACTED.forEach(topic -> rounds.start(topic, 65, () -> replays.compacted(topic)));
    rounds.start("backups", 240, () -> replays.backUpAndRestore(turnovers));
    rounds.start("tables", 180, replays::tables);
    rounds.start("tenants", 20, new Tenants(cluster, turnovers)::visit);
    var queries = new Queries(cluster, source);
    rounds.start("pull-queries", 25, queries::pull);
    rounds.start("push-queries", 100, queries::push);
    rounds.start("new-queries", 220, queries::createAndDrop);
    var operations = new Operations(cluster, turnovers);
    rounds.start("certificates", 20, operations::renewCertificate);
    rounds.start("reassignments", 40, operations::reassign);
    rounds.start("metadata", 3, operations::growMetadataLog);
    rounds.start("connector-restarts", 130, operations::restartConnector);
    rounds.start("console", 70, operations::browse);
    rounds.start("metrics", 30, operations::scrape);
  }
}
