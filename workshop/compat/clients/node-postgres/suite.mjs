// node-postgres against the SQL server's PostgreSQL port. DriverServer.java describes the data and the environment.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import test from "node:test";
import pg from "pg";
import Cursor from "pg-cursor";
import QueryStream from "pg-query-stream";

const ssl = { ca: readFileSync(process.env.PGSSLROOTCERT), host: process.env.PGHOST };
const endless = "SELECT n FROM numbers WHERE n < 0 EMIT CHANGES";
const row = {
  id: 1,
  flag: true,
  big: "9007199254740993",
  ratio: -1.5,
  price: "10.50",
  name: "o'neil ${x} \\ é🧀",
  raw: Buffer.from([0, 255]),
  placed: new Date("2026-01-02T03:04:05.678Z"),
  day: new Date(2026, 0, 2),
  clock: "03:04:05",
  tags: ["a", null],
  sizes: { s: 1 },
  home: { ZIP: 7 },
};
const scalars = Object.keys(row).slice(0, 10);

const change = (statement) => execFileSync(process.env.BARNABAS, ["sql", statement]);
const column = async (client, text, values) =>
  (await client.query({ text, values, rowMode: "array" })).rows.map(([value]) => value);
const connect = async (context, options = {}) => {
  const client = new pg.Client({ ssl, ...options });
  await client.connect();
  context.after(() => client.end());
  return client;
};
const session = (name, body) => test(name, async (context) => body(await connect(context), context));

session("a session has TLS and its user", async (client) => {
  assert.equal(client.connection.stream.authorized, true);
  assert.deepEqual(await column(client, "SELECT current_user"), ["ann"]);
  assert.ok((await column(client, "SELECT NOW()"))[0] instanceof Date);
  assert.deepEqual(await column(client, "SELECT $1::text AS message", ["hello"]), ["hello"]);
});

test("a login needs the password and TLS", async (context) => {
  await assert.rejects(connect(context, { password: "wrong" }), { code: "28P01" });
  await assert.rejects(connect(context, { ssl: false }), { code: "28000" });
});

session("results have their types, with and without parameters", async (client) => {
  const simple = await client.query("SELECT * FROM kinds WHERE id = 1");
  assert.deepEqual([simple.command, simple.rowCount, simple.rows], ["SELECT", 1, [row]]);
  assert.deepEqual((await client.query("SELECT * FROM kinds WHERE id = $1", [1])).rows, [row]);
  const [nulls] = (await client.query("SELECT * FROM kinds WHERE id = $1", [2])).rows;
  assert.deepEqual(Object.values(nulls), [2, ...Array(12).fill(null)]);
});

session("a parameter of each type finds its row", async (client, context) => {
  for (const name of scalars) {
    await context.test(name, async () =>
      assert.deepEqual(await column(client, `SELECT id FROM kinds WHERE ${name} = $1`, [row[name]]), [1]));
  }
  const all = scalars.map((name, i) => `${name} = $${i + 1}`).join(" AND ");
  assert.deepEqual(await column(client, `SELECT id FROM kinds WHERE ${all}`, scalars.map((name) => row[name])), [1]);
  assert.deepEqual(await column(client, "SELECT id FROM kinds WHERE name = $1", [null]), []);
  assert.deepEqual(await column(client, "SELECT n FROM numbers WHERE ROWTIME > $1 LIMIT $2", [new Date(0), 1]), [1]);
});

session("an array is a parameter of ANY", async (client, context) => {
  for (const name of scalars) {
    await context.test(name, async () =>
      assert.deepEqual(await column(client, `SELECT id FROM kinds WHERE ${name} = ANY($1)`, [[row[name], null]]), [1]));
  }
  assert.deepEqual(await column(client, "SELECT n FROM numbers WHERE n = ANY($1::int[])", [[7, 3]]), [3, 7]);
  assert.deepEqual(await column(client, "SELECT n FROM numbers WHERE n = ANY($1)", [[]]), []);
});

session("a named statement runs many times", async (client) => {
  for (let n = 1; n <= 8; n++) {
    const { rows } = await client.query({ name: "find", text: "SELECT n FROM numbers WHERE n = $1", values: [n] });
    assert.deepEqual(rows, [{ n }]);
  }
});

session("the client's escapes and scripts work", async (client) => {
  const text = `SELECT ${pg.escapeIdentifier("id")} FROM kinds WHERE name = ${pg.escapeLiteral(row.name)}`;
  const results = await client.query(`${text}; SELECT 2 AS two`);
  assert.deepEqual(results.map((each) => each.rows), [[{ id: 1 }], [{ two: 2 }]]);
});

session("a cursor reads in parts, and can be closed early", async (client) => {
  const cursor = client.query(new Cursor("SELECT n FROM numbers WHERE n > $1", [10]));
  assert.deepEqual(await cursor.read(2), [{ n: 11 }, { n: 12 }]);
  assert.equal((await cursor.read(500)).at(-1).n, 512);
  await cursor.close();
  assert.deepEqual(await column(client, "SELECT 1"), [1]);
});

session("a stream has all rows", async (client) => {
  const rows = await client.query(new QueryStream("SELECT n FROM numbers", [], { batchSize: 64 })).toArray();
  assert.deepEqual(rows, Array.from({ length: 1000 }, (_, i) => ({ n: i + 1 })));
});

session("a cursor follows a push query", async (client) => {
  await client.query("SET 'auto.offset.reset' = 'earliest'");
  change("INSERT INTO live VALUES ('node', 1)");
  const cursor = client.query(new Cursor("SELECT n FROM live WHERE client = $1 EMIT CHANGES", ["node"]));

  assert.deepEqual(await cursor.read(1), [{ n: 1 }]);
  change("INSERT INTO live VALUES ('node', 2)");
  assert.deepEqual(await cursor.read(1), [{ n: 2 }]);

  await cursor.close();
  assert.deepEqual(await column(client, "SELECT 1"), [1]);
});

session("a push query emits rows until it is cancelled", async (client) => {
  await client.query("SET 'auto.offset.reset' = 'earliest'");
  const query = client.query(new pg.Query("SELECT n FROM numbers WHERE n = 7 EMIT CHANGES"));
  const failed = new Promise((resolve) => query.once("error", resolve));

  assert.deepEqual(await new Promise((resolve) => query.once("row", resolve)), { n: 7 });
  new pg.Client({ ssl: false }).cancel(client, query);

  assert.equal((await failed).code, "57014");
  assert.deepEqual(await column(client, "SELECT 1"), [1]);
});

test("statement_timeout ends a query", async (context) => {
  const client = await connect(context, { statement_timeout: 200, application_name: "suite" });
  await assert.rejects(client.query(endless), { code: "57014" });
  assert.deepEqual(await column(client, "SHOW application_name"), ["suite"]);
});

session("errors have their codes, and leave the connection open", async (client) => {
  for (const [text, code, values] of [
    ["SELEKT 1", "42601"],
    ["SELECT * FROM kinds_of_nothing", "42P01"],
    ["SELECT nothing FROM kinds WHERE id = $1", "42703", [1]],
    ["SELECT * FROM kinds WHERE id = $1", "22P02", ["one"]],
    ["SELECT * FROM kinds WHERE id = $1", "08P01", [1, 2]],
    ["SELECT * FROM kinds WHERE id = ANY($1)", "22P02", ["{1,"]],
    ["SELECT * FROM secrets", "42501"],
    ["INSERT INTO live VALUES ($1, $2)", "25006", ["x", 1]],
  ]) {
    await assert.rejects(client.query(text, values), { code }, text);
  }
  await client.query("BEGIN");
  await assert.rejects(client.query("SELECT nothing FROM kinds"), { code: "42703" });
  await assert.rejects(client.query("SELECT 1"), { code: "25P02" });
  await client.query("ROLLBACK");
  assert.deepEqual(await column(client, "SELECT 1"), [1]);
});

session("an unreadable record is a notice", async (client) => {
  const notices = [];
  client.on("notice", (notice) => notices.push(notice.message));
  assert.deepEqual(await column(client, "SELECT n FROM damaged"), [1]);
  assert.match(notices.join(), /offset 1/);
});

session("the catalogue lists what the user may see", async (client) => {
  const tables = "SELECT table_name FROM information_schema.tables WHERE table_schema = $1 ORDER BY 1";
  assert.deepEqual(await column(client, tables, ["public"]), ["damaged", "kinds", "live", "numbers"]);
  const columns = "SELECT column_name FROM information_schema.columns WHERE table_name = $1 ORDER BY ordinal_position";
  assert.deepEqual(await column(client, columns, ["kinds"]), Object.keys(row));
});

test("a pool serves more queries than it has connections", async (context) => {
  const pool = new pg.Pool({ ssl, max: 3 });
  context.after(() => pool.end());
  const numbers = Array.from({ length: 40 }, (_, i) => i + 1);

  const found = await Promise.all(numbers.map((n) => column(pool, "SELECT n FROM numbers WHERE n = $1", [n])));

  assert.deepEqual(found.flat(), numbers);
  assert.equal(pool.totalCount, 3);
});
