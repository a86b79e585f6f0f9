package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Folders;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// The statements of ksqlDB's quick start and tutorials, at a real broker with Flink. Where a
/// tutorial has Avro, this has JSON.
@Tag("slow")
class SqlTutorialsTest {
  private static final long PATIENCE_S = 600;

  private static List<Path> archives;
  private static Broker broker;
  private static SqlUser user;

  @BeforeAll
  static void start() throws Exception {
    archives = SqlStoredFolder.archives();
    int port = Ports.free();
    broker = startOn(archives.getFirst(), port);
    Cli.of(broker).run("sql", "SHOW STREAMS");
    user = new SqlUser(broker, "http://127.0.0.1:" + port);
  }

  private static Broker startOn(Path archive, int sqlPort) throws Exception {
    // The tutorials' dates are old, and any producer would bring a deleted topic back.
    return Broker.start(
        Folders.unpack(archive, Checkout.newFolder("moved data")),
        SqlStoredFolder.setup(
            archive,
            String.join(
                "\n",
                "log.retention.ms=-1",
                "sql.node=1",
                "sql.listener=127.0.0.1:" + sqlPort,
                "sql.postgres.listener=off")));
  }

  @AfterAll
  static void stop() {
    try (var _ = broker) {
      user.close();
    }
  }

  /// They run side by side, because most of their time is waiting for a checkpoint.
  @TestFactory
  List<DynamicTest> tutorials() {
    return List.of(
        begin(
            storedTestName(archives.getFirst()),
            () -> SqlStoredFolder.goOn(archives.getFirst(), user)),
        begin("rows come as events do", SqlTutorialsTest::spending),
        begin("the quick start finds its riders", SqlTutorialsTest::riders),
        begin("page views are joined, filtered and counted", SqlTutorialsTest::pageViews),
        begin("a reading counts in each hopping window", SqlTutorialsTest::hopping),
        begin("orders meet their shipments", SqlTutorialsTest::shipments),
        begin(
            "a sale has the price of its time", () -> SqlStreamTime.billsAtThePriceOfTheTime(user)),
        begin(
            "a partition that lags is not late",
            () -> SqlStreamTime.keepsThePartitionThatLags(user)),
        begin("a fourth attempt is possible fraud", SqlTutorialsTest::fraud),
        begin("clicks form sessions", SqlTutorialsTest::sessions),
        begin("nested JSON is exploded and gets a new key", SqlTutorialsTest::nested),
        begin("two streams are merged", SqlTutorialsTest::merge),
        begin("a topic is read without CREATE", SqlTutorialsTest::undeclared),
        begin("an unreadable record is counted and kept", SqlTutorialsTest::unreadable),
        begin("a query without its topic says so, and another goes on", SqlTutorialsTest::deleted),
        begin("a query is paused, replaced and ended", SqlTutorialsTest::life),
        begin("the flights' sums are those of Kafka Streams", () -> SqlFlights.compare(user)));
  }

  /// The first stored folder shares the tutorials' broker; each other one needs its own.
  @TestFactory
  @Tag("long")
  Stream<DynamicTest> otherStoredFolders() {
    return DynamicTest.stream(
        archives.stream().skip(1), SqlTutorialsTest::storedTestName, SqlTutorialsTest::restore);
  }

  private static String storedTestName(Path archive) {
    return "the queries of " + archive.getFileName() + " go on at another path";
  }

  private static void restore(Path archive) throws Exception {
    int port = Ports.free();
    try (Broker own = startOn(archive, port);
        var ownUser = new SqlUser(own, "http://127.0.0.1:" + port)) {
      Cli.of(own).run("sql", "SHOW STREAMS");
      SqlStoredFolder.goOn(archive, ownUser);
    }
  }

  private static void spending() {
    user.createTopic("order-events", 1);
    user.run(
        "CREATE STREAM orders (order_id VARCHAR, user_id VARCHAR, amount DOUBLE) WITH (KAFKA_TOPIC='order-events', VALUE_FORMAT='JSON');");
    String query =
        "SELECT user_id, SUM(amount) AS total_spend FROM orders WINDOW TUMBLING (SIZE 10 MINUTES) GROUP BY user_id EMIT CHANGES;";

    try (Stream<String> open = user.open(query, "latest")) {
      Iterator<String> rows = open.iterator();
      user.produce(
          "order-events", "1000 a {\"order_id\":\"1\",\"user_id\":\"ann\",\"amount\":10.5}");
      assertThat(rows.next()).isEqualTo("[\"ann\",10.5]");
      user.produce("order-events", "2000 a {\"order_id\":\"2\",\"user_id\":\"ann\",\"amount\":2}");
      assertThat(rows.next()).isEqualTo("[\"ann\",12.5]");
      user.produce(
          "order-events", "600000 a {\"order_id\":\"3\",\"user_id\":\"ann\",\"amount\":1}");
      assertThat(rows.next()).isEqualTo("[\"ann\",1.0]");
    }
  }

  private static void riders() {
    user.run(
        """
        CREATE STREAM riderLocations (profileId VARCHAR, latitude DOUBLE, longitude DOUBLE)
          WITH (kafka_topic='locations', value_format='json', partitions=1);
        CREATE TABLE currentLocation AS
          SELECT profileId, LATEST_BY_OFFSET(latitude) AS la, LATEST_BY_OFFSET(longitude) AS lo
          FROM riderlocations GROUP BY profileId EMIT CHANGES;
        CREATE TABLE ridersNearMountainView AS
          SELECT ROUND(GEO_DISTANCE(la, lo, 37.4133, -122.1162), -1) AS distanceInMiles,
                 COLLECT_LIST(profileId) AS riders, COUNT(*) AS count
          FROM currentLocation
          GROUP BY ROUND(GEO_DISTANCE(la, lo, 37.4133, -122.1162), -1);""");
    String near =
        "SELECT * FROM riderLocations WHERE GEO_DISTANCE(latitude, longitude, 37.4133, -122.1162) <= 5 EMIT CHANGES;";

    try (Stream<String> rows = user.open(near, "latest")) {
      user.run(
          """
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('c2309eec', 37.7877, -122.4205);
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('18f4ea86', 37.3903, -122.0643);
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('4ab5cbad', 37.3952, -122.0813);
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('8b6eae59', 37.3944, -122.0813);
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('4a7c7b41', 37.4049, -122.0822);
          INSERT INTO riderLocations (profileId, latitude, longitude) VALUES ('4ddad000', 37.7857, -122.4011);""");

      assertThat(rows.limit(3).toList())
          .containsExactly(
              "[\"4ab5cbad\",37.3952,-122.0813]",
              "[\"8b6eae59\",37.3944,-122.0813]",
              "[\"4a7c7b41\",37.4049,-122.0822]");
    }
    user.awaitRows(
        "SELECT * from ridersNearMountainView WHERE distanceInMiles <= 10;",
        "[0.0,[\"4ab5cbad\",\"8b6eae59\",\"4a7c7b41\"],3]",
        "[10.0,[\"18f4ea86\"],1]");
    user.awaitRows(
        "SELECT * FROM currentLocation WHERE profileId = 'c2309eec';",
        "[\"c2309eec\",37.7877,-122.4205]");
  }

  private static void pageViews() {
    user.createTopic("users", 2);
    user.createTopic("pageviews", 2);
    user.produce(
        "users",
        """
        0 User_1 {"gender":"FEMALE","regionid":"Region_8"}
        0 User_2 {"gender":"MALE","regionid":"Region_9"}""");
    user.produce(
        "pageviews",
        """
        1000 a 1000,User_1,Page_1
        2000 b 2000,User_2,Page_2
        3000 c 3000,User_3,Page_3
        4000 d 4000,User_1,"Page,4"
        31000 e 31000,User_1,Page_5""");

    user.run(
        """
        CREATE STREAM pageviews_original (viewtime bigint, userid varchar, pageid varchar)
          WITH (kafka_topic='pageviews', value_format='DELIMITED');
        CREATE TABLE users_original (id VARCHAR PRIMARY KEY, registertime BIGINT, gender VARCHAR, regionid VARCHAR)
          WITH (kafka_topic='users', value_format='JSON');
        CREATE STREAM pageviews_enriched AS
          SELECT users_original.id AS userid, pageid, regionid, gender FROM pageviews_original
          LEFT JOIN users_original ON pageviews_original.userid = users_original.id EMIT CHANGES;
        CREATE STREAM pageviews_female_like_89 WITH (kafka_topic='pageviews_enriched_r8_r9') AS
          SELECT * FROM pageviews_enriched
          WHERE gender = 'FEMALE' AND (regionid LIKE '%_8' OR regionid LIKE '%_9') EMIT CHANGES;
        CREATE TABLE pageviews_regions WITH (KEY_FORMAT='json') AS
          SELECT gender, regionid, COUNT(*) AS numusers FROM pageviews_enriched
          WINDOW TUMBLING (SIZE 30 SECOND) GROUP BY gender, regionid EMIT CHANGES;""");

    user.awaitRows(
        "SELECT * FROM pageviews_enriched WHERE gender IS NULL;",
        "[\"User_3\",\"Page_3\",null,null]");
    user.awaitRows(
        "SELECT pageid FROM pageviews_female_like_89;",
        "[\"Page_1\"]",
        "[\"Page,4\"]",
        "[\"Page_5\"]");
    user.awaitRows(
        "SELECT * FROM pageviews_regions;",
        "[null,null,0,30000,1]",
        "[\"FEMALE\",\"Region_8\",0,30000,2]",
        "[\"FEMALE\",\"Region_8\",30000,60000,1]",
        "[\"MALE\",\"Region_9\",0,30000,1]");
  }

  private static void hopping() {
    user.run(
        """
        CREATE STREAM TEMPERATURE_READINGS (ID VARCHAR KEY, TIMESTAMP VARCHAR, READING BIGINT)
          WITH (KAFKA_TOPIC='TEMPERATURE_READINGS', VALUE_FORMAT='JSON', TIMESTAMP='TIMESTAMP',
                TIMESTAMP_FORMAT='yyyy-MM-dd HH:mm:ss', PARTITIONS=1);
        INSERT INTO TEMPERATURE_READINGS (ID, TIMESTAMP, READING) VALUES ('1', '2020-01-15 02:15:30', 55);
        INSERT INTO TEMPERATURE_READINGS (ID, TIMESTAMP, READING) VALUES ('1', '2020-01-15 02:20:30', 45);
        INSERT INTO TEMPERATURE_READINGS (ID, TIMESTAMP, READING) VALUES ('1', '2020-01-15 02:25:30', 35);
        INSERT INTO TEMPERATURE_READINGS (ID, TIMESTAMP, READING) VALUES ('1', '2020-01-15 03:00:00', 60);""");

    List<String> rows =
        user.rows(
            """
            SELECT ID, TIMESTAMPTOSTRING(WINDOWSTART, 'HH:mm:ss', 'UTC') AS START_PERIOD,
                   COUNT(*), SUM(READING)/COUNT(READING) AS AVG_READING
            FROM TEMPERATURE_READINGS WINDOW HOPPING (SIZE 10 MINUTES, ADVANCE BY 5 MINUTES)
            GROUP BY ID EMIT FINAL LIMIT 4;""");

    assertThat(rows)
        .containsExactly(
            "[\"1\",\"02:10:00\",1,55]",
            "[\"1\",\"02:15:00\",2,50]",
            "[\"1\",\"02:20:00\",2,40]",
            "[\"1\",\"02:25:00\",1,35]");
  }

  private static void shipments() {
    user.run(
        """
        CREATE STREAM purchases (id INT KEY, order_ts VARCHAR, total_amount DOUBLE, customer_name VARCHAR)
          WITH (KAFKA_TOPIC='_orders', VALUE_FORMAT='JSON', TIMESTAMP='order_ts',
                TIMESTAMP_FORMAT='yyyy-MM-dd''T''HH:mm:ssX', PARTITIONS=4);
        CREATE STREAM shipments (id VARCHAR KEY, ship_ts VARCHAR, order_id INT, warehouse VARCHAR)
          WITH (KAFKA_TOPIC='_shipments', VALUE_FORMAT='JSON', TIMESTAMP='ship_ts',
                TIMESTAMP_FORMAT='yyyy-MM-dd''T''HH:mm:ssX', PARTITIONS=4);
        INSERT INTO purchases VALUES (1, '2019-03-29T06:01:18Z', 133548.84, 'Ricardo Ferreira');
        INSERT INTO purchases VALUES (2, '2019-03-29T17:02:20Z', 164839.31, 'Tim Berglund');
        INSERT INTO purchases VALUES (3, '2019-03-29T13:44:10Z', 90427.66, 'Robin Moffatt');
        INSERT INTO shipments VALUES ('ship-ch83360', '2019-03-31T18:13:39Z', 1, 'UPS');
        INSERT INTO shipments VALUES ('ship-xf72808', '2019-03-31T02:04:13Z', 2, 'UPS');
        INSERT INTO shipments VALUES ('ship-kr47454', '2019-04-30T20:47:09Z', 3, 'DHL');
        CREATE STREAM shipped_orders AS
          SELECT o.id AS order_id, o.total_amount, s.id AS shipment_id, s.warehouse,
                 (s.rowtime - o.rowtime) / 1000 / 60 AS ship_time
          FROM purchases o INNER JOIN shipments s WITHIN 7 DAYS ON o.id = s.order_id;""");

    user.awaitRows(
        "SELECT * FROM shipped_orders;",
        "[1,133548.84,\"ship-ch83360\",\"UPS\",3612]",
        "[2,164839.31,\"ship-xf72808\",\"UPS\",1981]");
  }

  private static void fraud() {
    user.createTopic("attempts", 3);
    for (int i = 0; i < 4; i++) {
      user.produce("attempts", 1_000 * i + " " + i + " {\"card_number\":\"hasty\"}");
      user.produce("attempts", 2_000 * i + " " + i + " {\"card_number\":\"calm\"}");
    }

    user.run(
        """
        CREATE STREAM authorization_attempts (card_number VARCHAR) WITH (KAFKA_TOPIC='attempts', VALUE_FORMAT='JSON');
        CREATE TABLE possible_fraud AS
          SELECT card_number, count(*)
          FROM authorization_attempts
          WINDOW TUMBLING (SIZE 5 SECONDS)
          GROUP BY card_number
          HAVING count(*) > 3
          EMIT CHANGES;""");

    user.awaitRows("SELECT * FROM possible_fraud;", "[\"hasty\",0,5000,4]");
  }

  private static void sessions() {
    user.run(
        """
        CREATE STREAM clicks (ip VARCHAR, url VARCHAR, timestamp VARCHAR)
          WITH (KAFKA_TOPIC='clicks', TIMESTAMP='timestamp', TIMESTAMP_FORMAT='yyyy-MM-dd''T''HH:mm:ssX',
                PARTITIONS=1, VALUE_FORMAT='JSON');
        INSERT INTO clicks (ip, timestamp, url) VALUES ('51.56.119.117','2019-07-18T10:00:00Z','/a');
        INSERT INTO clicks (ip, timestamp, url) VALUES ('51.56.119.117','2019-07-18T10:08:00Z','/b');
        INSERT INTO clicks (ip, timestamp, url) VALUES ('51.56.119.117','2019-07-18T10:04:00Z','/c');
        INSERT INTO clicks (ip, timestamp, url) VALUES ('51.56.119.117','2019-07-18T10:30:00Z','/d');
        CREATE TABLE IP_SESSIONS AS
          SELECT IP, FORMAT_TIMESTAMP(FROM_UNIXTIME(WINDOWSTART), 'HH:mm:ss', 'UTC') AS SESSION_START_TS,
                 COUNT(*) AS CLICK_COUNT, WINDOWEND - WINDOWSTART AS SESSION_LENGTH_MS
          FROM CLICKS WINDOW SESSION (5 MINUTES) GROUP BY IP;""");

    user.awaitRows(
        "SELECT SESSION_START_TS, CLICK_COUNT, SESSION_LENGTH_MS FROM IP_SESSIONS WHERE IP = '51.56.119.117';",
        "[\"10:00:00\",3,480000]",
        "[\"10:30:00\",1,0]");
  }

  private static void nested() {
    user.createTopic("baskets", 1);
    user.produce(
        "baskets",
        "1 b {\"id\":7,\"address\":{\"city\":\"Oslo\"},\"items\":[{\"name\":\"tea\"},{\"name\":\"jam\"}]}");

    user.run(
        """
        CREATE STREAM baskets (id INT, address STRUCT<city VARCHAR, zip INT>, items ARRAY<STRUCT<name VARCHAR>>)
          WITH (KAFKA_TOPIC='baskets', VALUE_FORMAT='JSON');
        CREATE STREAM items_by_city WITH (VALUE_FORMAT='DELIMITED') AS
          SELECT address->city, id, EXPLODE(items)->name AS item FROM baskets
          PARTITION BY address->city EMIT CHANGES;""");

    user.awaitRows("SELECT * FROM items_by_city;", "[\"Oslo\",7,\"tea\"]", "[\"Oslo\",7,\"jam\"]");
  }

  private static void merge() {
    user.run(
        """
        CREATE STREAM rock_songs (artist VARCHAR, title VARCHAR) WITH (kafka_topic='rock_songs', partitions=1, value_format='json');
        CREATE STREAM classical_songs (artist VARCHAR, title VARCHAR) WITH (kafka_topic='classical_songs', partitions=1, value_format='json');
        CREATE STREAM all_songs (artist VARCHAR, title VARCHAR, genre VARCHAR) WITH (kafka_topic='all_songs', partitions=1, value_format='json');
        INSERT INTO rock_songs (artist, title) VALUES ('Metallica', 'Fade to Black');
        INSERT INTO classical_songs (artist, title) VALUES ('Johann Pachelbel', 'Canon');
        INSERT INTO all_songs SELECT artist, title, 'rock' AS genre FROM rock_songs;
        INSERT INTO all_songs SELECT artist, title, 'classical' AS genre FROM classical_songs;""");

    user.awaitRows(
        "SELECT title, genre FROM all_songs;",
        "[\"Fade to Black\",\"rock\"]",
        "[\"Canon\",\"classical\"]");
  }

  private static void undeclared() {
    user.createTopic("web-logs", 3);

    user.produce(
        "web-logs", "1000 a {\"status\":200}\n2000 a {\"status\":404}\n3000 b {\"status\":500}");

    assertThat(user.rows("SELECT * FROM web-logs LIMIT 2;"))
        .containsExactly("[\"a\",200]", "[\"a\",404]");
    assertThat(user.rows("SELECT status FROM web-logs WHERE ROWKEY = 'b' LIMIT 10;"))
        .containsExactly("[500]");
    assertThat(
            user.rows(
                "SELECT status FROM web-logs WHERE ROWTIME >= '1970-01-01T00:00:02' LIMIT 10;"))
        .containsExactly("[404]", "[500]");
    assertThat(user.rows("SELECT status FROM web-logs WHERE ROWOFFSET = 1 LIMIT 10;"))
        .containsExactly("[404]");
  }

  private static void unreadable() {
    user.createTopic("sensors", 1);
    user.produce("sensors", "1 a {\"level\":1}\n2 b {\"level\":\"high\"}\n3 c {\"level\":3}");

    String id =
        user.start(
            """
            CREATE STREAM sensors (level INT)
              WITH (KAFKA_TOPIC='sensors', VALUE_FORMAT='JSON', DEAD_LETTER_TOPIC='sensors-dead');
            CREATE STREAM levels AS SELECT level FROM sensors;""");

    user.awaitRows("SELECT * FROM levels;", "[1]", "[3]");
    user.awaitRows("SELECT * FROM sensors-dead;", "[\"b\",\"high\"]");
    user.eventually(
        () -> {
          JsonNode tally = user.explain(id).get("tally");
          assertThat(tally.get("unreadable").asInt()).isEqualTo(1);
          assertThat(tally.at("/latest/0/offset").asInt()).isEqualTo(1);
          assertThat(tally.at("/latest/0/reason").asText()).contains("LEVEL", "high");
        });
  }

  private static void deleted() {
    String doomed = copy("doomed");
    String lasting = copy("lasting");
    user.awaitRows("SELECT * FROM doomed_copy;", "[1]");

    user.deleteTopic("doomed");

    user.eventually(
        () -> {
          JsonNode query = user.explain(doomed);
          assertThat(query.get("state").asText()).isEqualTo("ERROR");
          assertThat(query.at("/queryErrors/0/errorMessage").asText()).contains("'doomed'");
        });
    user.run("INSERT INTO lasting VALUES (2);");
    user.awaitRows("SELECT * FROM lasting_copy;", "[1]", "[2]");
    assertThat(user.explain(lasting).get("state").asText()).isEqualTo("RUNNING");
  }

  private static void life() {
    String id = copy("numbers");
    String all = "SELECT * FROM numbers_copy;";
    user.awaitRows(all, "[1]");

    user.run("PAUSE " + id + "; INSERT INTO numbers VALUES (2);");
    assertThat(user.explain(id).get("state").asText()).isEqualTo("PAUSED");
    assertThat(user.rows(all)).containsExactly("[1]");

    user.run("RESUME " + id + ";");
    user.awaitRows(all, "[1]", "[2]");

    user.run(
        """
        CREATE OR REPLACE STREAM numbers_copy AS SELECT n, n * 10 AS tens FROM numbers WHERE n <> 3;
        INSERT INTO numbers VALUES (3);
        INSERT INTO numbers VALUES (4);""");
    user.awaitRows(all, "[1,null]", "[2,null]", "[4,40]");

    assertThat(user.attempt("DROP STREAM numbers;").get("message").asText()).contains(id);
    user.run("TERMINATE " + id + "; DROP STREAM numbers; DROP STREAM numbers_copy DELETE TOPIC;");
    assertThat(user.run("SHOW QUERIES;").toString()).doesNotContain(id);
    assertThat(user.run("SHOW TOPICS;").toString())
        .contains("numbers", "NUMBERS_COPY.dlq")
        .doesNotContain("\"NUMBERS_COPY\"");
  }

  /// Makes a stream with one row, and starts a query that copies it.
  private static String copy(String name) {
    return user.start(
        """
        CREATE STREAM NAME (n INT) WITH (KAFKA_TOPIC='NAME', VALUE_FORMAT='JSON', PARTITIONS=1);
        INSERT INTO NAME VALUES (1);
        CREATE STREAM NAME_copy AS SELECT n FROM NAME;"""
            .replace("NAME", name));
  }

  private static DynamicTest begin(String name, Scenarios.Scenario scenario) {
    var task =
        new FutureTask<>(
            () -> {
              scenario.run();
              return true;
            });
    long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
    Thread.ofPlatform().name(name).daemon().start(task);
    return DynamicTest.dynamicTest(
        name, () -> task.get(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
  }
}
