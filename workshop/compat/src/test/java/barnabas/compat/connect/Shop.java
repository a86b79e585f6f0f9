package barnabas.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.harness.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A PostgreSQL that is prepared for Debezium as docs/develop/connect-databases.md says, with a
/// table `orders` and a writer for it. Owned by the test's thread.
public final class Shop implements AutoCloseable {
  public static final String PLUGIN = "io.debezium:debezium-connector-postgres:";
  public static final String PASSWORD = "tangerine-Walrus-41";
  public static final String TOPIC = "shop.public.orders";
  public static final int FIRST_ROWS = 1_000;

  /// A trigger notes each change in `journal`, in its transaction: that is what was committed,
  /// whenever the server is killed. The writer's transactions have several changes each, so that a
  /// connector may be stopped in the middle of one.
  private static final String SCHEMA =
      """
      CREATE TABLE orders (id int PRIMARY KEY, item text NOT NULL);
      INSERT INTO orders SELECT n, 'first-' || n FROM generate_series(1, %d) n;
      CREATE ROLE debezium LOGIN REPLICATION PASSWORD '%s';
      GRANT SELECT ON orders TO debezium;
      CREATE PUBLICATION shop FOR TABLE orders;

      CREATE TABLE journal (place serial PRIMARY KEY, change text);
      INSERT INTO journal (change) SELECT concat_ws(' ', 'r', id, item) FROM orders ORDER BY id;
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO journal (change) VALUES (concat_ws(' ',
          CASE TG_OP WHEN 'INSERT' THEN 'c' WHEN 'UPDATE' THEN 'u' ELSE 'd' END,
          coalesce(NEW.id, OLD.id), NEW.item));
        RETURN NULL;
      END $$;
      CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON orders
        FOR EACH ROW EXECUTE FUNCTION note();

      CREATE TABLE writer AS SELECT false AS goes_on;
      CREATE SEQUENCE steps START 100000;
      CREATE PROCEDURE write() LANGUAGE plpgsql AS $$ DECLARE step int; BEGIN
        WHILE (SELECT goes_on FROM writer) LOOP
          step := nextval('steps');
          INSERT INTO orders VALUES (step, 'new-' || step);
          UPDATE orders SET item = 'changed-' || step WHERE id = 10 + step %% 20;
          DELETE FROM orders WHERE id = step - 5 AND step %% 2 = 0;
          UPDATE orders SET item = 'changed-' || step WHERE id = step - 5;
          COMMIT;
          PERFORM pg_sleep(0.1);
        END LOOP;
      END $$;
      """
          .formatted(FIRST_ROWS, PASSWORD);

  public final Postgres database = new Postgres();
  public final Path folder = Folders.temporary();

  public Shop() throws IOException {
    database.sql(SCHEMA);
    Files.writeString(
        folder.resolve("secrets.properties"), "password=" + PASSWORD + "\nwrong=not-" + PASSWORD);
    Files.writeString(
        settings(),
        """
        name=shop
        database.hostname=127.0.0.1
        database.port=%d
        database.dbname=postgres
        database.user=debezium
        database.password=%s
        plugin.name=pgoutput
        publication.name=shop
        slot.name=shop
        table.include.list=public.orders
        topic.prefix=shop
        """
            .formatted(database.port(), secret("password")));
  }

  /// The file with the settings of the connector `shop`.
  public Path settings() {
    return folder.resolve("shop.properties");
  }

  /// A reference to `password`, or to a `wrong` one.
  public String secret(String key) {
    return "${file:" + folder.resolve("secrets.properties") + ":" + key + "}";
  }

  /// Inserts, updates and deletes until [#stop], or until the server is killed.
  public Process startWriter() throws IOException {
    Process writer = database.session();
    try (var input = writer.outputWriter()) {
      input.write("UPDATE writer SET goes_on = true; CALL write();\n");
    }
    return writer;
  }

  public void stop(Process writer) throws InterruptedException {
    database.sql("UPDATE writer SET goes_on = false");
    assertThat(writer.waitFor()).as("the writer's exit code").isZero();
  }

  /// The first rows and all committed changes, in the words of [Changes#assertAre].
  public List<String> journal() {
    return database.sql("SELECT change FROM journal ORDER BY place");
  }

  @Override
  public void close() {
    database.close();
  }
}
