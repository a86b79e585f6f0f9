package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.security.tls.TlsContext;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PostgresServerTest {
  private static final Short NONE = 0;
  private static final Short ONE = 1;
  private static final Duration LONG = Duration.ofHours(1);

  private final ScriptedSql sql = new ScriptedSql();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private int port;

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void aScriptRunsUpToItsFirstErrorAndProblemsAreNotices() throws IOException {
    assertThat(session().query("SELECT ';'; SELECT * FROM nowhere; SELECT 2"))
        .containsExactly("T n", "D 1", "D 2", "N 01000", "D 3", "C SELECT 3", "E 42P01", "Z I");
  }

  @Test
  void changesAreRefusedAndFailTheTransaction() throws IOException {
    Frontend client = session();

    assertThat(client.query("BEGIN; TERMINATE q")).containsExactly("C BEGIN", "E 25006", "Z E");
    assertThat(client.query("SELECT 1")).containsExactly("E 25P02", "Z E");
    assertThat(client.query("COMMIT")).containsExactly("C ROLLBACK", "Z I");
    assertThat(client.query("-- ping")).containsExactly("I", "Z I");
    assertThat(sql.executed).isEmpty();
  }

  @Test
  void settingsFollowTheirTransaction() throws IOException {
    Frontend client = session();

    client.query("SET application_name = 'a'");
    client.query("BEGIN; SET application_name TO b; ROLLBACK");
    client.query("BEGIN; SET LOCAL application_name TO c; COMMIT");

    assertThat(client.query("SHOW application_name")).contains("D a");
    assertThat(client.query("SET TIME ZONE 'Asia/Tokyo'; SHOW TimeZone"))
        .contains("N 01000", "D UTC");
  }

  @Test
  void aPortalGoesOnWhereItsLimitStoppedIt() throws IOException {
    Frontend client = session();

    client.send('P', "", "SELECT n FROM s", NONE);
    client.send('B', "p", "", NONE, NONE, NONE);
    client.send('E', "p", 2);
    client.send('E', "p", 2);

    assertThat(client.sync())
        .containsExactly("1", "2", "D 1", "D 2", "s", "N 01000", "D 3", "C SELECT 1", "Z I");
    assertThat(sql.closed.availablePermits()).isOne();
  }

  @Test
  void afterAnErrorAllIsPassedOverUpToSync() throws IOException {
    Frontend client = session();

    client.send('B', "", "missing", NONE, NONE, NONE);
    client.send('P', "", "SELECT 1", NONE);

    assertThat(client.sync()).containsExactly("E 26000", "Z I");
  }

  @Test
  void parametersGetTheTypeThatFitsAndStayValues() throws IOException {
    Frontend client = session();

    client.send('P', "", "SELECT '$1' /* $2 */ FROM s WHERE n >$1 AND a=$2 LIMIT $3", NONE);
    client.send('D', 'S', "");
    client.send('B', "", "", NONE, (short) 3, bytes("-5"), bytes("' OR '${x}"), bytes("9"), NONE);
    client.send('E', "", 1);

    assertThat(client.sync()).startsWith("1", "t 1700|25|20", "T n", "2", "D 1");
    assertThat(sql.executed.getFirst())
        .isEqualToNormalizingWhitespace(
            "SELECT '$1' FROM s WHERE n > (-5) AND a= CONCAT(''' OR ''$', '{x}') LIMIT 9");
  }

  @Test
  void aNumberThatIsNoneIsRefused() throws IOException {
    Frontend client = session();

    client.send('P', "", "SELECT $1", ONE, PgType.INT8.oid);
    client.send('B', "", "", NONE, ONE, bytes("1 OR TRUE"), NONE);

    assertThat(client.sync()).containsExactly("1", "E 22P02", "Z I");
  }

  @Test
  void aPushQueryEndsWhenItIsCancelled() throws IOException {
    Frontend client = session();
    client.send('Q', "SELECT n FROM s EMIT CHANGES");
    client.until('N');

    connect().send('\0', Login.CANCEL_REQUEST, client.key.process(), client.key.secret());

    assertThat(client.until('Z')).endsWith("E 57014", "Z I");
    assertThat(sql.closed.availablePermits()).isOne();
    assertThat(client.query("SELECT 1")).contains("C SELECT 3");
  }

  @Test
  void aCancellationNeedsTheSecretAndATimeoutDoesNot() throws IOException {
    Frontend client = session();
    client.send('Q', "BEGIN; DECLARE c CURSOR FOR SELECT n FROM s EMIT CHANGES; FETCH 2 FROM c");
    client.until('Z');
    Frontend foreignPeer = connect();

    foreignPeer.send('\0', Login.CANCEL_REQUEST, client.key.process(), client.key.secret() + 1);

    assertThat(foreignPeer.letter()).isNegative();
    assertThat(client.query("FETCH 1 FROM c")).contains("D 3");
    assertThat(client.query("SET statement_timeout = 50; FETCH ALL c")).contains("E 57014");
  }

  @Test
  void aSilentPushQueryEndsWhenItsClientGoes() throws Exception {
    Frontend client = session();
    client.send('P', "", "SELECT n FROM s EMIT CHANGES", NONE);
    client.send('B', "", "", NONE, NONE, NONE);
    client.send('E', "", 0);
    client.send('S');
    client.until('N');
    client.until('D');

    client.close();

    assertThat(sql.closed.tryAcquire(60, SECONDS)).isTrue();
  }

  @Test
  void cursorsAreBounded() throws IOException {
    Frontend client = session();
    client.query("BEGIN");
    for (int i = 0; i < 32; i++) {
      client.query("DECLARE c" + i + " CURSOR FOR SELECT 1");
    }

    assertThat(client.query("DECLARE more CURSOR FOR SELECT 1")).contains("E 54000");
    client.query("ROLLBACK");
    assertThat(sql.closed.availablePermits()).isEqualTo(32);
  }

  @Test
  void aNewerProtocolIsNegotiatedDownAndEncryptionIsDeclined() throws IOException {
    listen(new Door(null, false, ScriptedSql.USER), 1, LONG);
    Frontend client = connect();

    client.send('\0', Login.GSS_REQUEST);
    assertThat(client.letter()).isEqualTo('N');
    client.send('\0', Login.SSL_REQUEST);
    assertThat(client.letter()).isEqualTo('N');

    assertThat(client.start(Login.VERSION + 2)).containsExactly("v 196608", "R 0", "Z I");
    assertThat(connect().start(Login.VERSION)).containsExactly("E 53300");
  }

  @Test
  void aLoginIsBoundedInSize() throws IOException {
    listen(new Door(null, false, ScriptedSql.USER), 1, LONG);
    Frontend client = connect();

    client.send('\0', Login.VERSION, "user", "a".repeat(Login.STARTUP_BYTES_MAX), "");

    assertThat(client.until('Z')).containsExactly("E 08P01");
  }

  @Test
  void aLoginIsBoundedInTime() throws IOException {
    listen(new Door(null, false, ScriptedSql.USER), 1, Duration.ofMillis(20));

    assertThat(connect().letter()).isNegative();
  }

  @Test
  void withTlsAPasswordIsOnlyAskedInsideOfIt(@TempDir Path folder) throws Exception {
    SSLContext tls = selfSigned(folder.resolve("keys.p12"));
    var ssl =
        Map.of("ssl.keystore.location", folder + "/keys.p12", "ssl.keystore.password", "secret");
    listen(new Door(TlsContext.forServer("SQL", ssl), true, ScriptedSql.USER), 4, LONG);

    assertThat(connect().start(Login.VERSION)).containsExactly("E 28000");
    assertThat(logIn(tls, "wrong")).containsExactly("E 28P01");
    assertThat(logIn(tls, "secret")).containsExactly("R 0", "Z I");
  }

  private List<String> logIn(SSLContext tls, String password) throws IOException {
    Frontend client = connect();
    client.send('\0', Login.SSL_REQUEST);
    assertThat(client.letter()).isEqualTo('S');
    client.secure(tls);
    client.send('\0', Login.VERSION, "user", "ann", "");
    assertThat(client.until('R')).containsExactly("R 3");
    client.send('p', password);
    return client.until('Z');
  }

  private Frontend session() throws IOException {
    listen(new Door(null, false, ScriptedSql.USER), 4, LONG);
    Frontend client = connect();
    assertThat(client.start(Login.VERSION)).containsExactly("R 0", "Z I");
    return client;
  }

  private void listen(Authenticator gate, int sessionsMax, Duration loginTimeout)
      throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    PostgresServer server = PostgresServer.open(address, gate, sql, sessionsMax, loginTimeout);
    opened.add(server);
    port = server.port();
  }

  private Frontend connect() throws IOException {
    var client = new Frontend(port);
    opened.add(client);
    return client;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static SSLContext selfSigned(Path file) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    List<String> command = new ArrayList<>(List.of(keytool, "-keystore", file.toString()));
    command.addAll(
        List.of("-genkeypair -keyalg EC -dname CN=localhost -storepass secret".split(" ", -1)));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    var store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "secret".toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private record Door(@Nullable TlsContext tls, boolean needsLogin, Caller caller)
      implements Authenticator {

    @Override
    public @Nullable Caller login(InetSocketAddress from, String user, String password) {
      return !needsLogin || password.equals("secret") ? caller : null;
    }
  }
}
