// OpenID Connect and groups, behind a proxy that rewrites the host and the path.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, request, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { promisify } from "node:util";
import { Broker, freePort, LAUNCHER } from "./Broker.ts";
import { IdentityProvider } from "./IdentityProvider.ts";
import { Tab } from "./Tab.ts";

describe("the console with sign-on", () => {
  let folder: string;
  let bootstrap: string;
  let page: string;
  let provider: IdentityProvider;
  let proxy: Server;
  let broker: Broker;
  let tab: Tab;

  const run = (...command: string[]) =>
    promisify(execFile)(LAUNCHER, [...command, "-b", bootstrap, "--command-config", join(folder, "client")]);

  async function logIn(name: string) {
    await tab.click("Log in");
    await tab.fill("Name", name);
    await tab.click("Go on");
  }

  /** Repeats a request of the browser's session until it has this status. */
  const awaitStatus = (path: string, status: number) =>
    tab.page.waitForFunction(
      async (path, status) => {
        const token = localStorage.getItem(`barnabas.token:${location.pathname}`);
        const headers = { Authorization: `Session ${token}`, "Barnabas-Console": "true" };
        return (await fetch(`api/v1/${path}`, { headers })).status === status;
      },
      { polling: 100 },
      path,
      status,
    );

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), "barnabas-console"));
    bootstrap = `127.0.0.1:${await freePort()}`;
    page = `http://tools.test:${await freePort()}/team/kafka/`;
    provider = new IdentityProvider(`http://127.0.0.1:${await freePort()}`, page);
    await provider.start();
    await writeFile(
      join(folder, "client"),
      `security.protocol=SASL_PLAINTEXT
      sasl.mechanism=OAUTHBEARER
      sasl.oauthbearer.token.endpoint.url=${provider.issuer}/token
      sasl.oauthbearer.client.credentials.client.id=admin
      sasl.oauthbearer.client.credentials.client.secret=first`,
    );
    await writeFile(
      join(folder, "server"),
      `log.dirs=${folder}/data
      listeners=SASL_PLAINTEXT://${bootstrap}
      sasl.enabled.mechanisms=OAUTHBEARER
      sasl.oauthbearer.jwks.endpoint.url=${provider.issuer}/jwks
      sasl.oauthbearer.expected.issuer=${provider.issuer}
      sasl.oauthbearer.expected.audience=kafka
      sasl.oauthbearer.groups.claim.name=groups
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin
      sql.client.config=${folder}/client
      console.path=/kafka/
      console.oidc.client.id=console
      console.oidc.client.secret=a+b/c%d`,
    );
    broker = await Broker.start("start", join(folder, "server"));
    proxy = createServer((incoming, outgoing) => {
      const url = new URL(String(incoming.url).replace("/team", ""), broker.consoleUrl);
      const options = { method: incoming.method, headers: { ...incoming.headers, host: url.host } };
      const forwarded = request(url, options, (answer) =>
        answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(forwarded).on("error", () => outgoing.destroy());
    }).listen(Number(new URL(page).port), "127.0.0.1");
    await run("topics", "create", "invoices");
    await run("acls", "add", "--user", "Group:sales", "--role", "consumer", "--topic", "invoices");
    tab = await Tab.open();
  });
  afterEach(() => tab.assertNoErrors());
  after(async () => {
    await Promise.all([tab?.close(), broker?.stop()]);
    provider.stop();
    proxy?.close();
    await rm(folder, { recursive: true });
  });

  test("the provider's refusal is shown", async () => {
    await tab.page.goto(`${page.slice(0, -1)}#/topics/invoices`);
    tab.expectStatus(401);
    await logIn("stranger");

    await tab.sees("access_denied");
    await tab.inspect("sign-on");
  });

  test("after the broker has refused a token, another user can log in", async () => {
    provider.users.set("member", [...Array(201).keys()].map(String));
    tab.expectStatus(401);
    await logIn("member");
    await tab.sees("not valid for this cluster");

    await logIn("stranger");

    await tab.sees("access_denied");
  });

  test("a login with 200 groups returns to its view", async () => {
    provider.users.set("analyst", ["sales", ...Array.from({ length: 199 }, (_, i) => String(i).padStart(36, "g"))]);
    await logIn("analyst");

    await tab.sees("analyst", "This topic has no records");
    assert.equal(tab.page.url(), `${page}#/topics/invoices`);
  });

  test("SQL takes the token of a command, and of the session", async () => {
    await writeFile(
      join(folder, "invoice.avsc"),
      '{"type":"record","name":"I","fields":[{"name":"total","type":"int"}]}',
    );
    await run("schemas", "register", "invoices-value", join(folder, "invoice.avsc"));
    await run("sql", "-e", "CREATE STREAM bills WITH (KAFKA_TOPIC='invoices', VALUE_FORMAT='AVRO')");

    await tab.go("sql");
    await tab.fill("SQL", "DESCRIBE bills");
    await tab.click("Run");

    await tab.sees(/TOTAL\s+INTEGER/);
  });

  test("the answer to another login is refused", async () => {
    const { verifier } = (await broker.call("POST", "session/oidc/start", { page })) as { verifier: string };

    await assert.rejects(
      broker.call("POST", "session/oidc/finish", { page, verifier, query: "code=1&state=2" }),
      /belongs to another login/,
    );
  });

  test("after a logout the provider asks again, and a refresh replaces the groups", async () => {
    provider.tokenSeconds = 2;
    provider.users.set("analyst", ["interns"]);
    await tab.go("topics");
    await Promise.all([tab.page.waitForNavigation(), tab.click("Log out")]);
    await logIn("analyst");
    await tab.sees("analyst", "Topics");
    tab.expectStatus(403);
    await awaitStatus("topics/invoices", 403);

    provider.users.set("analyst", ["sales"]);

    await awaitStatus("topics/invoices", 200);
  });

  test("a session outlasts an outage of the provider", async () => {
    tab.expectStatus(503);
    provider.down = true;
    await awaitStatus("topics", 503);

    provider.down = false;

    await awaitStatus("topics", 200);
  });

  test("a session ends when the provider removes its user", async () => {
    tab.expectStatus(401);
    provider.users.delete("analyst");
    await awaitStatus("topics", 401);

    await tab.go("groups");

    await tab.sees("Your session has ended");
  });
});
