"""psqlODBC against the SQL server's PostgreSQL port. DriverServer.java describes the data and the environment.

ODBC_DRIVER is the driver's library, or its name in odbcinst.ini.
"""

import os
import unittest
from datetime import date, datetime
from decimal import Decimal

import pyodbc

SETTINGS = (
    "Driver={ODBC_DRIVER};Server={PGHOST};Port={PGPORT};Database={PGDATABASE};"
    "UID={PGUSER};PWD={PGPASSWORD};SSLmode={PGSSLMODE};BoolsAsChar=0"
)


class OdbcTest(unittest.TestCase):
    def setUp(self) -> None:
        connection = pyodbc.connect(SETTINGS.format_map(os.environ))
        self.addCleanup(connection.close)
        self.cursor = connection.cursor()

    def test_the_tables_that_the_user_may_see_are_listed(self) -> None:
        names = {(row.table_schem, row.table_name) for row in self.cursor.tables(tableType="TABLE")}
        self.assertLessEqual({("public", "kinds"), ("public", "numbers")}, names)
        self.assertNotIn(("public", "secrets"), names)

    def test_columns_have_their_names_and_types(self) -> None:
        columns = {row.column_name: row for row in self.cursor.columns(table="kinds", schema="public")}
        self.assertEqual(list(columns)[:5], ["id", "flag", "big", "ratio", "price"])
        self.assertEqual(len(columns), 13)
        self.assertEqual(columns["id"].data_type, pyodbc.SQL_INTEGER)
        self.assertEqual((columns["price"].column_size, columns["price"].decimal_digits), (10, 2))
        self.assertEqual([row.column_name for row in self.cursor.columns(table="numbers", column="n")], ["n"])

    def test_a_table_has_no_constraints_or_indexes(self) -> None:
        self.assertEqual(self.cursor.primaryKeys("kinds", schema="public").fetchall(), [])
        self.assertEqual(self.cursor.foreignKeys(table="kinds", schema="public").fetchall(), [])
        self.assertEqual(self.cursor.foreignKeys(foreignTable="kinds", foreignSchema="public").fetchall(), [])
        self.assertEqual(self.cursor.statistics("kinds", schema="public").fetchall(), [])

    def test_no_hidden_column_identifies_a_row(self) -> None:
        self.assertEqual(self.cursor.rowIdColumns("kinds", schema="public").fetchall(), [])

    def test_types_are_listed(self) -> None:
        self.assertIn("int8", [row.type_name for row in self.cursor.getTypeInfo()])

    def test_a_query_with_a_parameter_gives_typed_values(self) -> None:
        row = self.cursor.execute("SELECT * FROM kinds WHERE id = ?", 1).fetchone()
        self.assertEqual((row.flag, row.big, row.price), (True, 9007199254740993, Decimal("10.50")))
        self.assertEqual((row.name, row.raw), ("o'neil ${x} \\ é🧀", b"\x00\xff"))
        self.assertEqual((row.day, row.placed), (date(2026, 1, 2), datetime(2026, 1, 2, 3, 4, 5, 678000)))
        self.assertEqual(self.cursor.execute("SELECT COUNT(*) FROM numbers").fetchval(), 1000)

    def test_a_connection_goes_on_after_an_error(self) -> None:
        self.assertRaises(pyodbc.ProgrammingError, self.cursor.execute, "SELECT * FROM kinds_of_nothing")
        self.assertEqual(self.cursor.execute("SELECT 1").fetchval(), 1)


if __name__ == "__main__":
    unittest.main()
