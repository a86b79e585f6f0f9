"""psycopg against the SQL server's PostgreSQL port. DriverServer.java describes the data and the environment."""

import asyncio
import math
import os
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from uuid import UUID

import psycopg
from psycopg import errors, sql
from psycopg.rows import dict_row
from psycopg.types import TypeInfo
from psycopg_pool import ConnectionPool

ROW = {
    "id": 1,
    "flag": True,
    "big": 9007199254740993,
    "ratio": -1.5,
    "price": Decimal("10.50"),
    "name": "o'neil ${x} \\ é🧀",
    "raw": b"\x00\xff",
    "placed": datetime(2026, 1, 2, 3, 4, 5, 678000, UTC),
    "day": date(2026, 1, 2),
    "clock": time(3, 4, 5),
    "tags": ["a", None],
    "sizes": {"s": 1},
    "home": {"ZIP": 7},
}
SCALARS = list(ROW)[:10]
ENDLESS = "SELECT n FROM numbers WHERE n < 0 EMIT CHANGES"


def change(statement: str) -> None:
    subprocess.run([os.environ["BARNABAS"], "sql", statement], check=True, capture_output=True)


class PsycopgTest(unittest.TestCase):
    def setUp(self) -> None:
        self.connection = self.enterContext(psycopg.connect(autocommit=True))

    def column(self, query: str, *parameters: object) -> list[object]:
        return [row[0] for row in self.connection.execute(query, parameters or None)]

    def test_a_session_has_tls_and_a_server_version(self) -> None:
        self.assertTrue(self.connection.pgconn.ssl_in_use)
        self.assertEqual(self.connection.info.server_version // 10000, 15)
        self.assertEqual(self.connection.info.encoding, "utf-8")
        self.assertEqual(self.column("SELECT current_user"), ["ann"])
        self.assertEqual(self.column("SELECT 1"), [1])

    def test_a_login_needs_the_password_and_tls(self) -> None:
        with self.assertRaisesRegex(psycopg.OperationalError, "password authentication failed"):
            psycopg.connect(password="wrong")
        with self.assertRaisesRegex(psycopg.OperationalError, "needs TLS"):
            psycopg.connect(sslmode="disable")

    def test_a_client_of_the_newest_protocol_gets_version_3_0(self) -> None:
        with psycopg.connect(max_protocol_version="latest") as connection:
            self.assertEqual(connection.info.full_protocol_version, 30000)

    def test_startup_options_set_a_timeout(self) -> None:
        with psycopg.connect(options="-c statement_timeout=200 --search_path=public") as connection:
            self.assertEqual(connection.execute("SHOW statement_timeout").fetchone(), ("200",))
            self.assertRaises(errors.QueryCanceled, connection.execute, ENDLESS)

    def test_results_have_their_types_in_text_and_binary(self) -> None:
        for binary in (False, True):
            with self.subTest(binary=binary), self.connection.cursor(binary=binary, row_factory=dict_row) as cursor:
                self.assertEqual(cursor.execute("SELECT * FROM kinds WHERE id = 1").fetchall(), [ROW])
                nulls = dict.fromkeys(ROW) | {"id": 2}
                self.assertEqual(cursor.execute("SELECT * FROM kinds WHERE id = 2").fetchall(), [nulls])
                price = cursor.description[4]
                self.assertEqual((price.name, price.precision, price.scale), ("price", 10, 2))

    def test_a_parameter_of_each_type_finds_its_row(self) -> None:
        for name in SCALARS:
            for placeholder in ("%s", "%t", "%b"):
                with self.subTest(name=name, placeholder=placeholder):
                    self.assertEqual(self.column(f"SELECT id FROM kinds WHERE {name} = {placeholder}", ROW[name]), [1])

    def test_a_parameter_comes_back_as_it_was_sent(self) -> None:
        values = [ROW[name] for name in SCALARS] + [None, "", -(2**63), 10**30, Decimal("-0.001"), math.inf, b""]
        for value in values:
            for placeholder in ("%t", "%b"):
                with self.subTest(value=value, placeholder=placeholder):
                    self.assertEqual(self.column(f"SELECT {placeholder}", value), [value])

    def test_times_with_another_zone_or_none_and_uuids_are_converted(self) -> None:
        placed = datetime(2026, 1, 2, 8, 34, 5, 678000, timezone(timedelta(hours=5, minutes=30)))
        for placeholder in ("%t", "%b"):
            for value in (placed, placed.astimezone(UTC).replace(tzinfo=None)):
                self.assertEqual(self.column(f"SELECT id FROM kinds WHERE placed = {placeholder}", value), [1])
            self.assertEqual(self.column(f"SELECT {placeholder}", UUID(int=7)), [str(UUID(int=7))])

    def test_a_list_is_a_parameter_of_any(self) -> None:
        for name in SCALARS:
            for placeholder in ("%s", "%t", "%b"):
                with self.subTest(name=name, placeholder=placeholder):
                    query = f"SELECT id FROM kinds WHERE {name} = ANY({placeholder})"
                    self.assertEqual(self.column(query, [ROW[name], None]), [1])
        self.assertEqual(self.column("SELECT n FROM numbers WHERE n = ANY(%s)", [7, 3, 5000]), [3, 7])
        self.assertEqual(self.column("SELECT n FROM numbers WHERE n = ANY(%s)", []), [])
        self.assertEqual(self.column("SELECT n FROM numbers WHERE n < 4 AND n <> ALL(%s)", [2]), [1, 3])

    def test_a_prepared_statement_runs_many_times(self) -> None:
        query = "SELECT n FROM numbers WHERE n > %(least)s LIMIT %(count)s"
        for least in range(8):
            rows = self.connection.execute(query, {"least": least, "count": 2}, prepare=True).fetchall()
            self.assertEqual(rows, [(least + 1,), (least + 2,)])

    def test_statements_that_the_client_composes_work(self) -> None:
        query = sql.SQL("SELECT {} FROM {} WHERE id = %s").format(sql.Identifier("big"), sql.Identifier("public", "kinds"))
        self.assertEqual(self.connection.execute(query, [1]).fetchall(), [(ROW["big"],)])
        for name in SCALARS:
            with self.subTest(name=name), psycopg.ClientCursor(self.connection) as cursor:
                self.assertEqual(cursor.execute(f"SELECT id FROM kinds WHERE {name} = %s", [ROW[name]]).fetchall(), [(1,)])

    def test_a_script_has_a_result_for_each_statement(self) -> None:
        cursor = self.connection.execute("SELECT 1; SELECT n FROM numbers LIMIT 2")
        self.assertEqual([each.fetchall() for each in cursor.results()], [[(1,)], [(1,), (2,)]])

    def test_a_pipeline_keeps_its_order_and_recovers_from_an_error(self) -> None:
        with self.connection.pipeline():
            cursors = [self.connection.execute("SELECT n FROM numbers WHERE n = %s", [n]) for n in (5, 6)]
        self.assertEqual([each.fetchall() for each in cursors], [[(5,)], [(6,)]])
        with self.assertRaises(errors.UndefinedColumn), self.connection.pipeline():
            self.connection.execute("SELECT nothing FROM numbers")
        self.assertEqual(self.column("SELECT 1"), [1])

    def test_a_server_side_cursor_reads_in_parts(self) -> None:
        for binary in (False, True):
            with self.subTest(binary=binary), self.connection.transaction():
                with self.connection.cursor("parts", binary=binary) as cursor:
                    cursor.execute("SELECT n FROM numbers WHERE n > %s", [10])
                    self.assertEqual(cursor.fetchmany(2), [(11,), (12,)])
                    cursor.scroll(3)
                    self.assertEqual(cursor.fetchone(), (16,))
                    self.assertEqual([n for (n,) in cursor], list(range(17, 1001)))

    def test_a_held_cursor_outlives_its_transaction_and_an_unused_one_closes(self) -> None:
        with self.connection.cursor("held", withhold=True) as cursor:
            cursor.execute("SELECT n FROM numbers")
            self.assertEqual(len(cursor.fetchall()), 1000)
        with self.connection.transaction(), self.connection.cursor("unused") as cursor:
            self.assertIsNone(cursor.description)

    def test_a_push_query_streams_its_rows(self) -> None:
        self.connection.execute("SET 'auto.offset.reset' = 'earliest'")
        change("INSERT INTO live VALUES ('psycopg', 1)")
        rows = self.connection.cursor().stream("SELECT n FROM live WHERE client = %s EMIT CHANGES", ["psycopg"])

        self.assertEqual(next(rows), (1,))
        change("INSERT INTO live VALUES ('psycopg', 2)")
        self.assertEqual(next(rows), (2,))

        rows.close()
        self.assertEqual(self.column("SELECT 1"), [1])

    def test_another_thread_cancels_a_query(self) -> None:
        with ThreadPoolExecutor() as threads:
            running = threads.submit(self.connection.execute, ENDLESS)
            # A request that comes before the query has no effect.
            while not running.done():
                self.connection.cancel_safe()
            self.assertRaises(errors.QueryCanceled, running.result)

    def test_an_asyncio_timeout_cancels_its_query(self) -> None:
        async def run() -> object:
            async with await psycopg.AsyncConnection.connect(autocommit=True) as connection:
                with self.assertRaises(TimeoutError):
                    await asyncio.wait_for(connection.execute(ENDLESS), 0.3)
                return await (await connection.execute("SELECT big FROM kinds WHERE id = %s", [1])).fetchone()

        self.assertEqual(asyncio.run(run()), (ROW["big"],))

    def test_errors_have_their_classes(self) -> None:
        for query, error in {
            "SELEKT 1": errors.SyntaxError,
            "SELECT * FROM kinds_of_nothing": errors.UndefinedTable,
            "SELECT nothing FROM kinds": errors.UndefinedColumn,
            "SELECT nothing(id) FROM kinds": errors.UndefinedFunction,
            "SELECT * FROM secrets": errors.InsufficientPrivilege,
            "INSERT INTO live VALUES ('x', 1)": errors.ReadOnlySqlTransaction,
            "LISTEN news": errors.FeatureNotSupported,
        }.items():
            with self.subTest(query=query):
                self.assertRaises(error, self.connection.execute, query)

    def test_a_failed_transaction_needs_a_rollback_and_a_savepoint_limits_that(self) -> None:
        with psycopg.connect() as connection:
            connection.read_only = True
            connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
            self.assertRaises(errors.UndefinedColumn, connection.execute, "SELECT nothing FROM kinds")
            self.assertRaises(errors.InFailedSqlTransaction, connection.execute, "SELECT 1")
            connection.rollback()
            with connection.transaction():
                with self.assertRaises(errors.UndefinedColumn), connection.transaction():
                    connection.execute("SELECT nothing FROM kinds")
                self.assertEqual(connection.execute("SELECT 1").fetchone(), (1,))

    def test_an_unreadable_record_is_a_notice(self) -> None:
        notices: list[str | None] = []
        self.connection.add_notice_handler(lambda notice: notices.append(notice.message_primary))

        self.assertEqual(self.column("SELECT n FROM damaged"), [1])

        self.assertRegex(str(notices), "offset 1")

    def test_the_catalogue_lists_what_the_user_may_see(self) -> None:
        tables = "SELECT table_name FROM information_schema.tables WHERE table_schema = %s ORDER BY 1"
        self.assertEqual(self.column(tables, "public"), ["damaged", "kinds", "live", "numbers"])
        columns = "SELECT column_name FROM information_schema.columns WHERE table_name = %s ORDER BY ordinal_position"
        self.assertEqual(self.column(columns, "kinds"), list(ROW))
        self.assertEqual(self.column("SHOW TABLES"), ["kinds"])

    def test_type_info_finds_known_types_only(self) -> None:
        self.assertEqual(TypeInfo.fetch(self.connection, "int8").oid, 20)
        self.assertIsNone(TypeInfo.fetch(self.connection, "hstore"))

    def test_a_pool_serves_more_threads_than_it_has_connections(self) -> None:
        with ConnectionPool(min_size=3, check=ConnectionPool.check_connection) as pool, ThreadPoolExecutor(8) as threads:

            def find(n: int) -> object:
                with pool.connection() as connection:
                    return connection.execute("SELECT n FROM numbers WHERE n = %s", [n]).fetchone()

            self.assertEqual(list(threads.map(find, range(1, 41))), [(n,) for n in range(1, 41)])
            self.assertNotIn("connections_lost", pool.get_stats())


if __name__ == "__main__":
    unittest.main()
