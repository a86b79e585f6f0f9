package barnabas.rules;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;

/// The rooms in their order, as the parent POM and ARCHITECTURE.md list them.
final class Rooms {

  /// A room may know only rooms before it. Some lie beneath another one that is a room of its own,
  /// wherever that stands: `barnabas.log` means that package alone.
  static final List<String> IN_ORDER =
      List.of(
          "barnabas.wire",
          "barnabas.record",
          "barnabas.world",
          "barnabas.sim.ports",
          "barnabas.log.file",
          "barnabas.log.producer",
          "barnabas.log.journal",
          "barnabas.log.recovery",
          "barnabas.log",
          "barnabas.log.compaction",
          "barnabas.log.repair",
          "barnabas.log.directory",
          "barnabas.auth",
          "barnabas.link",
          "barnabas.quorum.raft",
          "barnabas.quorum",
          "barnabas.metadata.acl",
          "barnabas.metadata",
          "barnabas.replica",
          "barnabas.coordinator.engine",
          "barnabas.coordinator.assignment",
          "barnabas.coordinator.state",
          "barnabas.coordinator.membership",
          "barnabas.coordinator.classic",
          "barnabas.coordinator.consumer",
          "barnabas.coordinator",
          "barnabas.coordinator.transaction",
          "barnabas.broker",
          "barnabas.client",
          "barnabas.sim",
          "barnabas.sockets",
          "barnabas.security.options",
          "barnabas.security.tls",
          "barnabas.security.pki",
          "barnabas.security.provider",
          "barnabas.security.oauth",
          "barnabas.security.kerberos",
          "barnabas.security",
          "barnabas.application",
          "barnabas.connect",
          "barnabas.connect.installer",
          "barnabas.connect.worker",
          "barnabas.sql.type",
          "barnabas.sql.format",
          "barnabas.sql.function",
          "barnabas.sql.syntax",
          "barnabas.sql.engine",
          "barnabas.sql.topic",
          "barnabas.sql.plan",
          "barnabas.sql.flink",
          "barnabas.sql.remote",
          "barnabas.sql.service",
          "barnabas.sql.rest",
          "barnabas.sql.postgres",
          "barnabas.sql.server",
          "barnabas.host",
          "barnabas.testkit",
          "barnabas.tools");

  /// Rooms whose code runs unchanged in the simulator.
  static final List<String> CORE =
      List.of(
          "barnabas.wire",
          "barnabas.record",
          "barnabas.world",
          "barnabas.log",
          "barnabas.auth",
          "barnabas.link",
          "barnabas.quorum",
          "barnabas.metadata",
          "barnabas.replica",
          "barnabas.coordinator",
          "barnabas.broker",
          "barnabas.client");

  /// Every class of the rooms, tests left out, and what the testkit's jar brings of others'.
  static JavaClasses classes() {
    return Imported.CLASSES;
  }

  private static final class Imported {
    static final JavaClasses CLASSES =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/barnabas/shaded/"))
            .importPackages("barnabas");
  }

  private Rooms() {}
}
