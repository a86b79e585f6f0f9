// Walks the brokers' settings, tiered topics and conditions, on a broker with remote storage.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { Broker, freePort } from "./Broker.ts";
import { Tab } from "./Tab.ts";

describe("the console of a broker with remote storage", () => {
  let broker: Broker;
  let tab: Tab;
  let folder: string;

  before(async () => {
    tab = await Tab.open();
    folder = await mkdtemp(join(tmpdir(), "barnabas-settings"));
    const settings = [
      `log.dirs=${folder}/data`,
      `remote.log.storage.url=${folder}/store`,
      `schema.registry.listener=127.0.0.1:${await freePort()}`,
    ];
    broker = await Broker.start("start", "--port", "0", ...settings.flatMap((each) => ["--override", each]));
    await tab.page.goto(broker.consoleUrl);
  });
  afterEach(() => tab.assertNoErrors());
  after(async () => {
    await Promise.all([tab?.close(), broker?.stop()]);
    await rm(folder, { recursive: true });
  });

  async function settingOf(owner: string, name: string) {
    const answer = await broker.call("GET", `${owner}/settings`);
    return (answer as { settings: { name: string; value: string }[] }).settings.find((one) => one.name === name)?.value;
  }

  test("Ctrl-K finds each view of the menu, the tabs and the brokers", async () => {
    await tab.sees("Brokers");
    const titles = await tab.page.$$eval("nav[aria-label=Main] a", (links) => links.map((link) => link.innerText));

    await tab.pressWithControl("k");
    for (const title of [...titles, "Quotas", "Running queries", "Broker 1"]) {
      await tab.fill("Name of a view, topic, group, subject, connector or broker", title);
      await tab.sees(new RegExp(`${title}\\s+(View|Broker)`));
    }
    await tab.page.keyboard.press("Enter");

    await tab.sees("Partitions led");
    assert.equal(await tab.page.$eval("nav[aria-label=Main] [aria-current]", (link) => link.textContent), "Brokers");
  });

  test("a setting is changed for all brokers, and only a lower retention needs a confirmation", async () => {
    await tab.go("brokers/1?dialog=setting&item=log.retention.ms");
    await tab.click("settings of all brokers");
    await tab.page.waitForFunction(() => document.title.startsWith("Brokers"));
    for (const [typed, shown, warns] of [
      ["3 days", "3 d", true],
      ["1.5 Hours", "1 h 30 min", true],
      ["1w 12h", "7 d 12 h", false],
      ["Forever", "Unlimited", false],
      ["6m", "such as 90 s", false],
      ["", "such as 90 s", false],
      ["30d", "30 d", false],
    ] as const) {
      await tab.fill("Value", typed);
      await tab.sees(shown);
      assert.equal((await tab.text()).includes("may be deleted"), warns, typed);
    }
    await tab.inspect("all-brokers-setting");
    await tab.click("Save");
    await tab.sees(/log\.retention\.ms\s+Changed[\s\S]*30 d\s+7 d/);
    assert.equal(await settingOf("brokers/1", "log.retention.ms"), "2592000000");

    await broker.call("PATCH", "brokers/1/settings", { settings: { "log.retention.ms": "5000000000" } });
    assert.equal(await settingOf("brokers", "log.retention.ms"), "2592000000");
    await tab.go("brokers");
    await tab.sees("Node 1", "Settings of all brokers");
    await tab.inspect("brokers");
  });

  test("a new topic is tiered", async () => {
    await tab.go("topics?dialog=create");
    await tab.fill("Name", "orders");
    await tab.fill("Retention", "90 days");
    await tab.click("Tiered: move older records to remote storage");
    await tab.fill("Local retention", "6 hours");
    await tab.inspect("create-tiered-topic");
    await tab.click("Create topic");

    await tab.sees("This topic has no records");
    assert.equal(await settingOf("topics/orders", "remote.storage.enable"), "true");
    assert.equal(await settingOf("topics/orders", "retention.ms"), "7776000000");
    assert.equal(await settingOf("topics/orders", "local.retention.ms"), "21600000");
  });

  test("conditions on times and texts combine, and a mistake is explained", async () => {
    const records = ["Oslo", "Bergen", "Oslo", "Oslo"].map((city, day) => ({
      value: { text: JSON.stringify({ city, placed: `2026-12-2${day}T09:00:00Z` }) },
    }));
    await broker.call("POST", "topics/orders/records", { records });
    await tab.click("Filters");

    await tab.fill("Conditions", "placed > 2026-12-21 and city = oslo");
    await tab.click("Search");
    await tab.sees("2 records found");
    await tab.inspect("conditions");

    tab.expectStatus(400);
    await tab.fill("Conditions", "placed >");
    await tab.click("Search");
    await tab.sees("need a value at their end");
  });

  test("new partitions need force if keys must stay in theirs", async () => {
    await broker.call("POST", "topics", { name: "prices", settings: { "cleanup.policy": "compact" } });
    await broker.call("POST", "topics/prices/records", { records: [{ key: { text: "tea" }, value: { text: "2" } }] });
    await tab.go("topics/prices/partitions?dialog=partitions");
    tab.expectStatus(428);

    await tab.click("Add partitions");

    await tab.sees("keys of prices would move to other partitions", "Force: do it anyway");
    await tab.inspect("add-partitions");
  });
});
