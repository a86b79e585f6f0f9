// Logins, ACLs and the read-only mode, on one node with SASL.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { Broker, freePort } from "./Broker.ts";
import { Tab } from "./Tab.ts";

describe("the console of a broker with logins and ACLs", () => {
  let folder: string;
  let broker: Broker;
  let tab: Tab;

  async function start(mode: string) {
    const file = join(folder, "server.properties");
    await writeFile(
      file,
      `log.dirs=${folder}/data
      listeners=SASL_PLAINTEXT://127.0.0.1:${await freePort()}
      sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
      listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="first";
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin
      schema.registry.listener=127.0.0.1:${await freePort()}
      console.mode=${mode}`,
    );
    broker = await Broker.start("start", file);
    await tab.page.goto(broker.consoleUrl);
  }

  async function logIn(name: string, password: string) {
    await tab.fill("User name", name);
    await tab.fill("Password", password);
    await tab.click("Log in");
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), "barnabas-console"));
    tab = await Tab.open();
    await start("on");
  });
  afterEach(() => tab.assertNoErrors());
  after(async () => {
    await Promise.all([tab?.close(), broker?.stop()]);
    await rm(folder, { recursive: true });
  });

  test("a wrong password is refused, and the right one opens the overview", async () => {
    tab.expectStatus(401);
    await logIn("admin", "wrong");
    await tab.page.waitForSelector("[role=alert]");
    await tab.inspect("login");

    await logIn("admin", "first");

    await tab.sees("1 of 1 node up");
  });

  test("an administrator adds a user and an ACL", async () => {
    await broker.call("POST", "topics", { name: "invoices" }, { Authorization: `Basic ${btoa("admin:first")}` });
    await tab.go("security/users");
    await tab.click("Add user");
    await tab.fill("User name", "auditor");
    await tab.fill("Password", "second");
    await tab.click("Add user");
    await tab.sees(/auditor\s+SCRAM/);
    await tab.inspect("users");

    await tab.click("ACLs");
    await tab.click("Add ACL");
    await tab.fill("Principal", "auditor");
    await tab.fill("Name", "invoices");
    await tab.click("Read");
    await tab.click("Describe");
    await tab.inspect("add-acl");
    await tab.click("Add ACL");
    await tab.sees(/User:auditor\s+Allow\s+Describe\s+Topic invoices/);
    await tab.inspect("acls");

    await tab.go("security/check?principal=auditor&name=invoices");
    await tab.sees(/Describe\s+Allowed/, /Read\s+Refused/);
    await tab.inspect("access-check");
  });

  test("a user with few permissions lands on the topics, and learns what was refused", async () => {
    await tab.page.evaluate(() => history.replaceState(null, "", "#/"));
    await Promise.all([tab.page.waitForNavigation(), tab.click("Log out")]);
    await logIn("auditor", "second");

    tab.expectStatus(403);
    await tab.click("invoices");
    await tab.sees("Why was this refused?");
    assert.ok(await tab.page.$("button:disabled::-p-text(Send record)"));
    await tab.inspect("refused");
    await tab.click("Why was this refused?");

    await tab.sees("What User:auditor may do", /Read\s+Refused/);
  });

  test("a read-only console offers no changes", async () => {
    await tab.page.goto("about:blank");
    await broker.stop();
    await start("read-only");
    await logIn("admin", "first");

    await tab.click("Topics");
    await tab.sees("Read-only", "invoices");
    assert.doesNotMatch(await tab.text(), /Create topic/);
    await tab.click("invoices");
    await tab.sees("This topic has no records");
    assert.doesNotMatch(await tab.text(), /Send record|Manage/);
  });

  test("a session that has ended returns to the login", async () => {
    const token = await tab.page.evaluate(() => localStorage.getItem("barnabas.token:/console/"));
    tab.expectStatus(401);
    await broker.call("DELETE", "session", undefined, { Authorization: `Session ${token}` });

    await tab.go("groups");

    await tab.sees("Your session has ended");
  });

  test("an ended session is also reported if no other request was refused", async () => {
    await tab.page.reload();

    await tab.sees("Your session has ended");
  });
});
