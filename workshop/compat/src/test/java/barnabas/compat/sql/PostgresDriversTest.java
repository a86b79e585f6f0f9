package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suite.Preparation;
import barnabas.compat.harness.Suites;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs the suites of psycopg, psqlODBC and node-postgres. [PostgresJdbcTest] is that of pgJDBC.
@Tag("postgres")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresDriversTest {
  @AutoClose private final DriverServer server = new DriverServer();

  PostgresDriversTest() throws IOException {}

  @Test
  void theSuiteOfPsycopgPasses() {
    Path home = Checkout.TARGET.resolve("psycopg").toAbsolutePath();
    Path python = home.resolve("bin/python");
    List<String> create =
        List.of(
            "micromamba",
            "create",
            "-qy",
            "-c",
            "conda-forge",
            "-p",
            home.toString(),
            "psycopg=3.3.3",
            "psycopg-pool=3.3.0",
            "libpq=18.6");
    new Preparation(python, create).prepare();

    Program.Ended ended =
        server.run(Suites.CLIENTS.resolve("psycopg"), python.toString(), "-B", "test_psycopg.py");

    assertThat(ended.code()).as("%s", ended.output()).isZero();
    assertThat(ended.output()).containsPattern("Ran [1-9]\\d* tests");
  }

  @Test
  void theSuiteOfOdbcPasses() {
    Path home = Checkout.TARGET.resolve("odbc").toAbsolutePath();
    Path python = home.resolve("bin/python");
    List<String> create =
        List.of(
            "micromamba",
            "create",
            "-qy",
            "-c",
            "conda-forge",
            "-p",
            home.toString(),
            "psqlodbc=17_00_0002",
            "pyodbc=5.3.0");
    new Preparation(python, create).prepare();

    Program.Ended ended =
        server.run(
            Suites.CLIENTS.resolve("odbc"),
            "ODBC_DRIVER=" + home.resolve("lib/psqlodbcw.so"),
            python.toString(),
            "-B",
            "test_odbc.py");

    assertThat(ended.code()).as("%s", ended.output()).isZero();
    assertThat(ended.output()).containsPattern("Ran [1-9]\\d* tests");
  }

  @Test
  void theSuiteOfNodePostgresPasses() {
    Path folder = Suites.CLIENTS.resolve("node-postgres");
    Suites.packages(folder, "pg").prepare();

    Program.Ended ended = server.run(folder, "node", "--test-reporter=spec", "suite.mjs");

    assertThat(ended.code()).as("%s", ended.output()).isZero();
    assertThat(ended.output()).containsPattern("pass [1-9]");
  }
}
