package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// A connector that has a short name, with the version and the libraries that the tests run.
///
/// @param plugin its Maven coordinates
/// @param className empty if the plugin has only one
record KnownConnector(
    String name, String plugin, String className, List<String> with, List<String> without) {

  private static final String FILES = "org.apache.kafka:connect-file:4.3.1";
  private static final String MIRROR = "org.apache.kafka:connect-mirror:4.3.1";

  static final List<KnownConnector> ALL =
      List.of(
          of("postgres", "io.debezium:debezium-connector-postgres:3.7.1.Final", ""),
          of("mariadb", "io.debezium:debezium-connector-mariadb:3.7.1.Final", ""),
          new KnownConnector(
              "jdbc-sink",
              "io.debezium:debezium-connector-jdbc:3.6.0.Final",
              "",
              List.of("org.hibernate.orm:hibernate-agroal:7.2.19.Final"),
              List.of(
                  "org.hibernate:hibernate-agroal",
                  "com.mysql:mysql-connector-j",
                  "com.oracle.database.jdbc:ojdbc11",
                  "com.microsoft.sqlserver:mssql-jdbc")),
          of("file-source", FILES, "FileStreamSource"),
          of("file-sink", FILES, "FileStreamSink"),
          of("mirror-source", MIRROR, "MirrorSource"),
          of("mirror-checkpoint", MIRROR, "MirrorCheckpoint"),
          new KnownConnector(
              "iceberg",
              "org.apache.iceberg:iceberg-kafka-connect:1.12.0",
              "",
              List.of(
                  "org.apache.iceberg:iceberg-parquet:1.12.0",
                  "org.apache.hadoop:hadoop-client-runtime:3.4.3"),
              List.of()));

  /// The connector of a short name. For Maven coordinates, that plugin without additions.
  static KnownConnector named(String text) {
    if (text.contains(":")) {
      return of(text, text, "");
    }
    String name = text.strip().toLowerCase(Locale.ROOT).replace("postgresql", "postgres");
    return ALL.stream()
        .filter(each -> each.name.equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                ToolFailure.usage(
                    "'%s' is not GROUP:ARTIFACT:VERSION, nor one of %s"
                        .formatted(
                            text,
                            ALL.stream()
                                .map(KnownConnector::name)
                                .collect(Collectors.joining(", ")))));
  }

  private static KnownConnector of(String name, String plugin, String className) {
    return new KnownConnector(name, plugin, className, List.of(), List.of());
  }
}
