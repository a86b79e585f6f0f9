import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { after, afterEach, before, test } from "node:test";
import { stripVTControlCharacters } from "node:util";
import { Tab } from "../../../console/src/test/web/Tab.ts";
import { OUTPUT } from "../src/places.ts";

const TABS = "docs/start/first-program.html";
const RESULTS_READ = 3;
/** Questions, each with a result that must be among the first. */
const ANSWERS: [string, RegExp][] = [
  ["disk full", /operate\/troubleshooting/],
  ["consumer lag", /operate\/monitoring/],
  ["add a broker", /operate\/reassignment/],
  ["certificate expired", /security\/tls|troubleshooting/],
  ["roll back upgrade", /operate\/upgrade/],
  ["how do I reset offsets", /develop\/groups|reference\/commands/],
  ["retention.ms", /configuration-keys.html#row-retention-ms$/],
  ["NOT_ENOUGH_REPLICAS", /operate\/troubleshooting/],
  ["enough replicas", /operate\/troubleshooting/],
  ["barnabas_topic_upload_lag_bytes", /metrics.html#row-barnabas_topic_upload_lag_bytes/],
  ["increase replication factor", /operate\/reassignment/],
  ["forgot admin password", /security\/authentication/],
  ["pyiceberg", /table/],
  ["upload_lag", /metrics.html#row-barnabas_topic_upload_lag_bytes/],
];

let server: ChildProcess;
let site = "";
let tab: Tab;
let requests: string[] = [];

before(async () => {
  const started = spawn("node_modules/.bin/vite", ["preview", "--config", "src/server.ts"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  server = started;
  for await (const line of createInterface(started.stdout)) {
    site = /http:\S+/.exec(stripVTControlCharacters(line))?.[0] ?? "";
    if (site) break;
  }
  assert.ok(site, "the server has not started");
  tab = await Tab.open();
  await tab.page.setRequestInterception(true);
  tab.page.on("request", (request) => {
    requests.push(request.url());
    void (isForeign(request.url()) ? request.abort() : request.continue());
  });
});

afterEach(() => {
  const foreign = requests.filter(isForeign);
  requests = [];
  assert.deepEqual(foreign, []);
  tab.assertNoErrors();
});

after(async () => {
  server.kill();
  await tab.close();
});

test("the home page leads to the manual", async () => {
  await open("");
  await tab.inspect("home", ".vp-doc");

  await tab.click("Install");

  await tab.page.waitForFunction(() => document.title.startsWith("Install"));
});

test("a page without a diagram does not load Mermaid", async () => {
  await open(TABS);
  await tab.page.waitForNetworkIdle();

  assert.doesNotMatch(requests.join(), /mermaid/);
});

test("a tab is opened by a click, an arrow key, or a link to its heading", async () => {
  await open(TABS);
  await tab.sees("hello from Java");
  assert.doesNotMatch(await tab.text(), /hello from Python/);

  await tab.page.click("::-p-aria([name='Python'][role='tab'])");
  await tab.sees("hello from Python");
  assert.doesNotMatch(await tab.text(), /hello from Java/);
  await tab.inspect("tabs", ".vp-doc");

  await tab.page.keyboard.press("ArrowRight");
  await tab.sees("hello from Go");

  await open("docs/");
  await open(`${TABS}#net`);
  await tab.sees("hello from .NET");
});

test("the copy button copies a block's text", async () => {
  await open(`${TABS}#python`);
  await tab.page.browserContext().overridePermissions(site, ["clipboard-read", "clipboard-sanitized-write"]);

  await tab.page.click(".language-python button.copy");

  await tab.page.waitForSelector("button.copied");
  const source = /```python\n(.*?)\n```/s.exec(readFileSync("../../docs/start/first-program.md", "utf8"))?.[1];
  assert.equal(await tab.page.evaluate(() => navigator.clipboard.readText()), source);
});

test("the search answers an operator's questions", async () => {
  await open("docs/");
  for (const [question, answer] of ANSWERS) {
    const results = (await search(question)).slice(0, RESULTS_READ);
    assert.ok(
      results.some((result) => answer.test(result)),
      `"${question}" finds ${results.join(", ")}`,
    );
    assert.doesNotMatch(results.join(), /\/adr\/|\/format\/|CHANGELOG/);
    if (question === "consumer lag") await tab.inspect("search", ".VPLocalSearchBox .search-bar");
    await tab.page.keyboard.press("Escape");
  }
});

test("a result leads to its row in a long table", async () => {
  await open("docs/");
  await search("retention.ms");

  await tab.page.click('.result[href$="configuration-keys.html#row-retention-ms"]');

  await tab.page.waitForFunction(() => {
    const top = document.querySelector("#row-retention-ms.targeted")?.getBoundingClientRect().top ?? -1;
    return top > 0 && top < innerHeight;
  });
  await tab.inspect("table", ".vp-doc h1");
});

test("no page has the text of a missing value", () => {
  const pages = readdirSync(OUTPUT, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".html"));

  const wrong = pages.filter((file) =>
    /undefined|\[object Object]/.test(
      readFileSync(`${OUTPUT}/${file}`, "utf8").split("<main")[1]?.split("</main>")[0] ?? "",
    ),
  );

  assert.deepEqual(wrong, []);
});

test("every diagram is drawn in both themes", async () => {
  const pages = readdirSync(OUTPUT, { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".html") && readFileSync(`${OUTPUT}/${file}`, "utf8").includes('class="diagram"'),
  );
  assert.notDeepEqual(pages, []);

  for (const page of pages) {
    await open(page);
    for (const theme of ["dark", "light"]) {
      await tab.page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: theme }]);
      const pending = `.diagram:not([data-drawn=${theme}], [data-drawn=failed])`;
      await tab.page.waitForFunction((pending) => !document.querySelector(pending), { polling: 30 }, pending);
    }
    tab.assertNoErrors();
  }
  await tab.page.$eval(".diagram svg", (svg) => svg.scrollIntoView({ block: "center" }));
  await tab.inspect("diagram", ".vp-doc h1");
});

test("the switch selects the dark theme, which stays after a reload", async () => {
  const background = () => tab.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await open("");
  const light = await background();

  await tab.page.click(".VPNavBarAppearance button");
  await tab.page.waitForSelector("html.dark");
  await open("docs/");

  await tab.page.waitForSelector("html[data-theme=dark]");
  assert.notEqual(await background(), light);
});

function isForeign(url: string): boolean {
  return !url.startsWith(site) && !url.startsWith("data:");
}

async function open(page: string) {
  await tab.page.goto(site + page);
  // The theme sets this attribute when the page's scripts have started.
  await tab.page.waitForSelector("html[data-theme]");
}

/** Opens the search, and returns the addresses of the results. */
async function search(question: string): Promise<string[]> {
  await tab.page.waitForSelector(".VPLocalSearchBox", { hidden: true });
  // The search would begin with the results of the previous question.
  await tab.page.evaluate(() => sessionStorage.clear());
  await tab.pressWithControl("k");
  await tab.page.waitForSelector("#localsearch-input:focus");
  await tab.page.keyboard.sendCharacter(question);
  await tab.page.waitForSelector(".result");
  return tab.page.$$eval(".result", (results) => results.map((result) => result.getAttribute("href") ?? ""));
}
