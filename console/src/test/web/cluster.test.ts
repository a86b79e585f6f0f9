// Walks the views on three nodes, with the demo's traffic and 20,000 real flights.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { Broker } from "./Broker.ts";
import { Tab } from "./Tab.ts";

const FLIGHTS = new URL("../../../node_modules/vega-datasets/data/flights-20k.json", import.meta.url);
const MARKUP = '<img src=x onerror="alert(1)"><b id=injected>bold</b>';

const flights: { origin: string; destination: string }[] = JSON.parse(await readFile(FLIGHTS, "utf8"));

describe("the console of three nodes", () => {
  let demo: Broker;
  let tab: Tab;
  let downloads: string;

  before(async () => {
    tab = await Tab.open();
    downloads = await mkdtemp(join(tmpdir(), "barnabas-downloads"));
    demo = await Broker.start("demo", "--nodes", "3", "--port", "0");
    await demo.call("POST", "topics", { name: "flights", partitions: 4 });
    for (let from = 0; from < flights.length; from += 2_500) {
      const records = flights
        .slice(from, from + 2_500)
        .map((flight) => ({ key: { text: flight.origin }, value: { text: JSON.stringify(flight) } }));
      await demo.call("POST", "topics/flights/records", { records });
    }
    await demo.call("POST", "groups/reports/reset", {
      topics: [{ topic: "flights", to: "LATEST" }],
      confirm: "reports",
    });
    await tab.page.goto(demo.consoleUrl);
  });
  afterEach(() => tab.assertNoErrors());
  after(() => Promise.all([tab?.close(), demo?.stop(), rm(downloads, { recursive: true })]));

  test("a topic is created, and a record with markup stays text", async () => {
    await tab.go("topics");
    await tab.click("Create topic");
    await tab.fill("Name", "notes");
    await tab.fill("Partitions", "1");
    await tab.inspect("create-topic");
    await tab.click("Create topic");
    await tab.sees("This topic has no records");

    await tab.click("Send record");
    await tab.fill("Key", MARKUP);
    await tab.fill("Value", MARKUP);
    await tab.click("Add header");
    await tab.fill("Header 1", MARKUP);
    await tab.click("Send");
    await tab.sees("Sent to partition 0 at offset 0");
    await tab.sees("1 record", MARKUP);
    await tab.page.click("tbody a");

    await tab.sees("Headers", MARKUP);
    assert.equal(await tab.page.$("#injected, img[src=x]"), null);
  });

  test("a table gets inferred columns, is corrected and written again, and is stopped", async () => {
    await tab.go("topics/flights/table");
    await tab.click("Create table");
    await tab.sees("destination", "long");
    await tab.inspect("create-table");
    tab.expectStatus(400);
    await tab.fill("Columns", "origin, delay");
    await tab.sees("expected names and types");
    await tab.fill("Columns", "orign STRING, delay INT, destination INT");
    await tab.sees("did you mean `origin`", "would be rejected");
    await tab.inspect("create-table-warnings");
    await tab.click("Create table");
    await tab.sees("kafka.flights", "Running", "Rejected records", /20,000\s+field destination: expected a number/);
    await tab.inspect("table-errors");

    await tab.click("Edit table");
    await tab.sees("Preview");
    await tab.fill("Columns", " ");
    await tab.click("Write the table again from the topic");
    await tab.sees("distance", "long");
    await tab.inspect("edit-table");
    await tab.click("Write again");
    await tab.sees(/Rows\s*20,000/i, /Errors\s*0/i, "distance", "load_catalog");
    await tab.inspect("table");

    await tab.go("tables");
    await tab.sees("kafka.flights", "kafka.orders");
    await tab.inspect("tables");
    await tab.pressWithControl("k");
    await tab.page.keyboard.type("kafka.fli");
    await tab.sees("kafka.flights");
    await tab.page.keyboard.press("Enter");

    await tab.click("Stop writing");
    await tab.sees("The table stays readable");
    await tab.click("Stop writing");
    await tab.sees("Stopped", "Continue writing");
  });

  test("a live view shows new records, with large numbers intact", async () => {
    await tab.go("topics/notes?order=LIVE");
    await tab.sees("Waiting for records");
    await tab.page.waitForResponse((response) => response.url().endsWith("/search"));

    await demo.call("POST", "topics/notes/records", { records: [{ value: { text: '{"id":9007199254740993}' } }] });

    await tab.sees('{"id":9007199254740993}');
    await tab.click("Pause");
    await tab.page.click("tbody a");
    await tab.sees('"id": 9007199254740993');
  });

  test("a search by field finds all matches, and they are exported", async () => {
    const toBurlington = flights.filter((flight) => flight.destination === "BTV");
    await tab.go("topics/flights");
    await tab.click("Filters");
    await tab.fill("Field", "destination");
    await tab.fill("Text to search for", "BTV");
    await tab.click("Search");
    await tab.sees(`${toBurlington.length} records found`, "20,000 of 20,000 offsets searched");
    await tab.inspect("search");

    const browser = await tab.page.browser().target().createCDPSession();
    await browser.send("Browser.setDownloadBehavior", {
      behavior: "allow",
      downloadPath: downloads,
      eventsEnabled: true,
    });
    for (const [format, file, headerLines] of [
      ["JSON Lines", "flights.jsonl", 0],
      ["CSV", "flights.csv", 1],
    ] as const) {
      const saved = new Promise((resolve) =>
        browser.on("Browser.downloadProgress", ({ state }) => state === "completed" && resolve(state)),
      );
      await tab.click("Export");
      await tab.click(format);
      await tab.sees(`Exported ${file}`);
      await saved;
      assert.equal(
        (await readFile(join(downloads, file), "utf8")).trim().split("\n").length,
        toBurlington.length + headerLines,
      );
    }
  });

  test("an edited copy of an Avro record is sent by its schema", async () => {
    await tab.go("topics/orders");
    await tab.sees('"product":', "50 records");
    await tab.inspect("records");
    await tab.page.click("tbody a");
    await tab.sees("shop.Order", "trace-id");
    await tab.inspect("record");

    await tab.click("Send an edited copy");
    await tab.fill("Value", (await tab.valueOf("Value")).replace(/"city": ".*"/, '"city": "Tromsø"'));
    await tab.inspect("send");
    await tab.click("Send");
    await tab.sees("Sent to partition");

    await tab.go("topics/orders?text=troms");
    await tab.sees("1 record found", /"city":"\s*Troms\s*ø"/);
  });

  test("an edited copy keeps its partition and its line ends", async () => {
    await demo.call("POST", "topics", { name: "letters", partitions: 50 });
    const record = { partition: 49, key: { text: "k" }, value: { text: "one\r\ntwo" } };
    await demo.call("POST", "topics/letters/records", { records: [record] });
    await tab.go("topics/letters");
    await tab.sees("1 record");

    await tab.page.click("tbody a");
    await tab.click("Send an edited copy");
    await tab.fill("Value", "one\nthree");
    await tab.click("Send");

    await tab.sees("Sent to partition 49");
    assert.match(JSON.stringify(await demo.call("GET", "topics/letters/records")), /one\\r\\nthree/);
  });

  test("a typed time is in the zone in which times are shown", async () => {
    await demo.call("POST", "topics", { name: "hours", partitions: 1, settings: { "retention.ms": "-1" } });
    const records = [0, 3, 12].map((hour) => ({ timestampMs: Date.UTC(2026, 0, 1, hour) }));
    await demo.call("POST", "topics/hours/records", { records });
    await tab.page.emulateTimezone("Asia/Tokyo");

    await tab.go("topics/hours");
    await tab.sees("2026-01-01 09:00");
    await tab.go("topics/hours?dialog=trim");
    await tab.fill("Time", "2026-01-01 12:00");

    await tab.sees("Up to 1 record will be deleted");
    await tab.page.emulateTimezone();
  });

  test("a setting is changed, and partitions are added", async () => {
    await tab.go("topics/flights/settings");
    await tab.click("Edit retention.ms");
    await tab.fill("Value", "2d");
    await tab.fill("Type “flights” to confirm", "flights");
    await tab.click("Save");
    await tab.sees(/retention\.ms\s+Changed[\s\S]*2 d\s+7 d/);
    await tab.inspect("settings");

    await tab.click("Manage");
    await tab.click("Add partitions");
    await tab.click("Add partitions");

    await tab.sees("5 partitions · 3 replicas");
  });

  test("a group is reset after a preview, and deleted", async () => {
    await tab.go("groups/reports");
    await tab.sees("flights");

    await tab.click("Reset offsets");
    await tab.sees("20,000 records will be unread");
    await tab.fill("Type “reports” to confirm", "reports");
    await tab.inspect("reset");
    await tab.click("Reset offsets");
    await tab.sees(/Lag\s+20,000/);

    tab.expectStatus(404);
    await tab.click("Delete");
    await tab.fill("Type “reports” to confirm", "reports");
    await tab.click("Delete group");
    await tab.sees("Deleted reports.");
  });

  test("a queue shows its retries, and sends a dead letter again", async () => {
    await demo.call("POST", "topics", { name: "mails", partitions: 1 });
    const records = ["bounced", "<b>invalid</b>"].map((text) => ({ value: { text } }));
    await demo.call("POST", "topics/mails/records", { records });
    await demo.run("queues", "set", "mailers", "--backoff", "1h", "--dead-letters", "--from", "earliest");
    await demo.run("consume", "mails", "--queue", "mailers", "--follow", "-n", "1", "--release");
    await demo.run("consume", "mails", "--queue", "mailers", "--follow", "-n", "1", "--reject");

    await tab.go("queues");
    await tab.sees(/mailers\s+No workers\s+mails\s+0\s+0\s+1/);
    await tab.inspect("queues");
    await tab.click("mailers");
    await tab.sees("backoff 1h", /mails-0@0\s+Delayed\s+1\s+Released/);
    await tab.inspect("queue");
    await tab.click("Dead letters");
    await tab.sees("<b>invalid</b>", "Rejected");
    await tab.inspect("dead-letters");
    await tab.click("Resend all");
    await tab.fill("Type “mailers” to confirm", "mailers");
    await tab.click("Send again");
    await tab.sees("Sent 1 dead letter again.", "No dead letters");
  });

  test("trimming and deleting a topic need its name", async () => {
    await tab.go("topics/notes?dialog=trim");
    await tab.choose("Delete", "LATEST");
    await tab.sees("2 records will be deleted");
    await tab.fill("Type “notes” to confirm", "note");
    assert.ok(await tab.page.$("dialog [type=submit]:disabled"));
    await tab.fill("Type “notes” to confirm", "notes");
    await tab.inspect("trim");
    await tab.click("Delete records");
    await tab.sees("Trimmed 2 offsets of notes");
    await tab.sees("· 0 offsets", "This topic has no records");

    tab.expectStatus(404);
    await tab.click("Manage");
    await tab.click("Delete topic");
    await tab.fill("Type “notes” to confirm", "notes");
    await tab.click("Delete topic");
    await tab.sees("Deleted notes.");

    await tab.go("topics/notes");
    await tab.sees("There is no such topic");
  });

  test("schemas are compared, and an incompatible version is refused", async () => {
    await tab.go("schemas");
    await tab.sees("inventory-value", "Protobuf");
    await tab.inspect("schemas");
    await tab.click("orders-value");
    await tab.click("Changes");
    await tab.page.waitForSelector("ins");
    await tab.inspect("schema-diff");

    tab.expectStatus(409);
    await tab.click("New version");
    await tab.fill("Schema", '"string"');
    await tab.click("Register");
    await tab.sees(/[Ii]ncompatible/);

    await tab.go("schemas?dialog=register");
    await tab.fill("Subject", "remarks-value");
    await tab.fill("Schema", '"string"');
    await tab.click("Register");
    await tab.sees("remarks-value", "Version 1");
  });

  test("settings of a broker, a queue and a subject are changed", async () => {
    await tab.go("brokers/2?dialog=setting&item=log.retention.ms");
    await tab.fill("Value", "3d");
    await tab.fill("Type “broker 2” to confirm", "broker 2");
    await tab.click("Save");
    await tab.sees("Replicas in sync", /log\.retention\.ms\s+Changed[\s\S]*3 d/);

    await tab.inspect("broker");

    await tab.go("queues/shipping/settings");
    await tab.click("Edit share.record.lock.duration.ms");
    await tab.fill("Value", "45s");
    await tab.click("Save");
    await tab.sees("locks of 45 s");

    await tab.go("schemas/inventory-value?dialog=compatibility");
    await tab.choose("Level", "FULL");
    await tab.click("Save");
    await tab.sees("compatibility: full");
  });

  test("dead letters are decoded, and binary data is shown in hex", async () => {
    await tab.go("queues/shipping/dead-letters");
    await tab.sees('"city":');

    await tab.go("topics/orders?keyFormat=HEX");
    await tab.sees(/\s[0-9a-f]{8,}\s/);
  });

  test("a quota is set", async () => {
    await tab.go("security/quotas");
    await tab.click("Add quota");
    await tab.fill("Name", "importer");
    await tab.fill("Produce, bytes per second", "5 MB");
    await tab.click("Save");

    await tab.sees(/User importer\s+5 MiB\/s/);
    await tab.inspect("quotas");
  });

  test("the keyboard jumps to a topic, whose title gets the focus", async () => {
    await tab.pressWithControl("k");
    await tab.page.waitForSelector("dialog input:focus");
    await tab.page.keyboard.type("paym");
    await tab.sees("payments");
    await tab.inspect("jump");
    await tab.page.keyboard.press("Enter");

    await tab.page.waitForFunction(
      () => document.activeElement?.matches("h1") && document.title.startsWith("payments"),
    );
  });

  const views: [string, string, ...(string | RegExp)[]][] = [
    ["topics", "topics", /flights\s+5\s+3\s+20,000/, "page-views"],
    ["consumers", "topics/orders/consumers", "billing"],
    ["groups", "groups", /billing\s+Stable\s+orders\s+2/],
    ["group", "groups/analytics", "analytics-service", "a member joined", /page-views\s+5/],
    ["connectors", "connectors", "No connector plugin is installed"],
    ["moves", "moves", "No partition is moving"],
    ["overview", "overview", "3 of 3 nodes up", "Controller", "analytics", /In [\d.]+ [KM]iB\/s/],
    ["partitions", "topics/page-views/partitions", "has a hot partition", "anonymous", "storefront"],
    ["transactions", "transactions", /[1-9]\d* transactional id/],
  ];
  for (const [name, place, ...texts] of views) {
    test(`the view of ${name} shows the cluster's state`, async () => {
      await tab.go(place);

      await tab.sees(...texts);
      await tab.inspect(name);
    });
  }

  test("SQL completes names, follows rows, and lists the running query", async () => {
    await tab.go("sql/queries");
    await tab.sees("CTAS_REVENUE_BY_CITY", "written to revenue-by-city");
    await tab.inspect("queries");
    await tab.click("Editor");
    await tab.sees("quantity");

    await tab.fill("SQL", "SELECT id, city, total FROM ");
    await tab.page.keyboard.type("ord");
    await tab.page.waitForSelector(".cm-tooltip-autocomplete ::-p-text(stream)");
    await tab.fill("SQL", "SELECT id, customer, city, total FROM orders WHERE city = 'Tromsø' EMIT CHANGES;");
    await tab.pressWithControl("Enter");
    await tab.sees("1 row", /customer-\d+\s+Tromsø/, "Running");
    await tab.inspect("sql");
    await tab.click("Stop");

    await tab.fill("SQL", "SHOW TABLES; -- a comment; with a semicolon\nDESCRIBE orders");
    await tab.click("Run");
    await tab.sees(/REVENUE_BY_CITY\s+revenue-by-city/, /QUANTITY\s+INTEGER/);

    await tab.fill("SQL", "drop table revenue_by_city delete topic;");
    await tab.click("Run");
    await tab.sees("This deletes revenue-by-city for good");
    await tab.click("Cancel");
  });

  test("a move shows its progress, and a failed connector its cause", async () => {
    const move = { topic: "orders", partition: 2, from: [1, 2], to: [2, 3], bytes: 2 ** 33, remainingBytes: 2 ** 31 };
    await tab.answer("moves", { moves: [move] });
    const error = "ConnectException: failed\n\tat Sink.start\nCaused by: java.io.IOException: No space left on device";
    const tasks = [{ id: 0, state: "FAILED", worker: "node-1", error }];
    const settings = { "connector.class": "FileStreamSink", topics: "orders" };
    const connectors = [{ name: "archive", type: "sink", state: "RUNNING", worker: "node-1", tasks, settings }];
    await tab.answer("connectors", { state: "running", reason: "", connectors });
    await tab.answer("connectors/archive/figures", { recordsPerSecond: 12, lag: 3456, silentBrokers: [] });

    await tab.go("moves");
    await tab.sees("2 GiB to copy", "75%");
    await tab.inspect("move");
    await tab.go("connectors");
    await tab.click("archive");
    await tab.sees("Task 0 has failed", "IOException: No space left on device", "12/s", "3,456");
    await tab.inspect("connector");

    await tab.answer("connector-plugins/validate", { fields: [] });
    await tab.answer("connectors/archive", {});
    await tab.go("connectors/archive?dialog=edit");
    await tab.choose("Format of the values", "JSON");
    const saved = tab.page.waitForRequest((request) => request.method() === "PUT");
    await tab.click("Save");
    assert.match(
      (await (await saved).fetchPostData()) ?? "",
      /JsonConverter","value.converter.schemas.enable":"false"/,
    );
    await tab.sees("Changed the settings of archive");

    await tab.answer("connector-plugins", { plugins: [{ className: "FileStreamSink", type: "sink", version: "1" }] });
    await tab.answer("connectors/copy", {});
    await tab.go("connectors?dialog=create");
    await tab.fill("Name", "copy");
    await tab.choose("Plugin", "FileStreamSink");
    const created = tab.page.waitForRequest((request) => request.method() === "PUT");
    await tab.click("Create connector");
    assert.match((await (await created).fetchPostData()) ?? "", /"deadLetters":false/);
    // The response opens the new connector's view, which would replace the next test's.
    await tab.sees("Created copy");
  });

  test("a list of 10,000 topics has only the visible rows in the document", async (context) => {
    const topics = Array.from({ length: 10_000 }, (_, index) => ({
      name: `topic-${index}`,
      internal: false,
      partitions: 3,
      replicas: 3,
      underReplicated: 0,
      offline: 0,
    }));
    await tab.answer("topics", { topics, silentBrokers: [] });

    const startMs = performance.now();
    await tab.go("topics");
    await tab.sees("10,000 topics", "topic-0");
    context.diagnostic(`it appeared after ${Math.round(performance.now() - startMs)} ms`);

    assert.ok((await tab.page.$$eval("tr", (rows) => rows.length)) < 110);
    await tab.page.$eval(".table", (table) => table.scrollTo(0, table.scrollHeight));
    await tab.sees("topic-9999");
    await tab.fill("Filter topics", "-512");
    await tab.sees("11 topics", "topic-5129");
  });
});
