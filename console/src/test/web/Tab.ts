import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import axe from "axe-core";
import puppeteer, { type Browser, type ElementHandle, type Page } from "puppeteer-core";

const SCREENSHOTS = process.env.CONSOLE_SCREENSHOTS;
const WAIT_MAX_MS = 60_000;
const WIDE = { width: 1360, height: 860 };
const NARROW = { width: 390, height: 860 };

/** A tab of Chromium. It finds things as a user does, by their text, and waits until they are there. */
export class Tab {
  readonly page: Page;
  private readonly browser: Browser;
  private errors: string[] = [];
  private expectedStatus?: number;
  private readonly answers = new Map<string, string>();

  private constructor(browser: Browser, page: Page) {
    this.browser = browser;
    this.page = page;
    page.setDefaultTimeout(WAIT_MAX_MS);
    page.on("pageerror", (error) => this.errors.push(String(error)));
    page.on("dialog", (dialog) => this.errors.push(`a script has opened a dialog: ${dialog.message()}`));
    page.on("console", (message) => {
      if (message.type() === "error" && !message.text().includes(`status of ${this.expectedStatus}`)) {
        this.errors.push(`${message.text()} (${message.location().url})`);
      }
    });
  }

  static async open(): Promise<Tab> {
    const onPath = (process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, "chromium"));
    const browser = await puppeteer.launch({
      executablePath: process.env.CHROMIUM ?? onPath.find(existsSync),
      defaultViewport: WIDE,
      args: [
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--host-resolver-rules=MAP *.test 127.0.0.1",
        "--no-proxy-server",
        "--font-render-hinting=none",
        "--force-prefers-reduced-motion",
        ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
      ],
    });
    const page = await browser.newPage();
    await page.evaluateOnNewDocument(axe.source);
    return new Tab(browser, page);
  }

  close = () => this.browser.close();

  /** Goes to a view of the console that is open. */
  async go(place: string) {
    await this.page.evaluate(
      (hash) =>
        location.hash === hash ||
        new Promise((resolve) => {
          addEventListener("hashchange", () => setTimeout(resolve), { once: true });
          location.hash = hash;
        }),
      `#/${place}`,
    );
  }

  /** Waits until the open dialog, or else the page, shows all these texts. */
  async sees(...texts: (string | RegExp)[]) {
    const patterns = texts.map((text) => (typeof text === "string" ? text.replace(/[^\w\s]/g, "\\$&") : text.source));
    const waiting = this.page.waitForFunction(
      (sources) => {
        const shown = (document.querySelector<HTMLElement>("dialog[open]") ?? document.body).innerText;
        return sources.every((source) => new RegExp(source).test(shown));
      },
      { polling: 30 },
      patterns,
    );
    await this.explained(`see ${texts.join(" and ")}`, waiting);
  }

  text = () => this.page.evaluate(() => document.body.innerText);

  async click(name: string) {
    await (await this.find("a, button, summary, input[type=radio], input[type=checkbox]", name)).click();
  }

  /** Replaces the text of a field. */
  async fill(label: string, text: string) {
    const field = await this.find("input:not([type=radio]), textarea, [contenteditable]", label);
    await field.focus();
    await this.page.evaluate(() => document.execCommand("selectAll"));
    await this.page.keyboard.sendCharacter(text);
  }

  async choose(label: string, value: string) {
    await (await this.find("select", label)).select(value);
  }

  valueOf = async (label: string) =>
    (await this.find("input, textarea", label)).evaluate((field) => (field as HTMLInputElement).value);

  async pressWithControl(key: "Enter" | "k") {
    await this.page.keyboard.down("Control");
    await this.page.keyboard.press(key);
    await this.page.keyboard.up("Control");
  }

  /** Checks the view, or a part of it, with axe-core in both themes, and that it fits a narrow window. */
  async inspect(name: string, part = "html") {
    for (const theme of ["dark", "light"]) {
      await this.page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: theme }]);
      await this.page.waitForSelector(`html[data-theme=${theme}]`);
      await this.screenshot(`${name}-${theme}`);
      // Only colours differ between the themes.
      const options = theme === "dark" ? { runOnly: ["color-contrast", "link-in-text-block"] } : {};
      const violations = await this.page.evaluate(
        async (options, part) => {
          // Rows are alike, and axe-core takes its time for each.
          const context = { include: [part], exclude: ["tbody tr:nth-child(n + 7)", ".numbered > :nth-child(n + 40)"] };
          const results = await (window as unknown as { axe: typeof axe }).axe.run(context, {
            ...options,
            resultTypes: ["violations"],
          });
          return results.violations.flatMap(({ id, nodes }) =>
            nodes.slice(0, 3).map((node) => `${id}: ${node.html} ${node.failureSummary}`),
          );
        },
        options,
        part,
      );
      this.errors.push(...violations.map((violation) => `${name}, ${theme}: ${violation}`));
    }
    await this.page.setViewport(NARROW);
    await this.screenshot(`${name}-narrow`);
    const width = await this.page.evaluate(() => document.documentElement.scrollWidth);
    if (width > NARROW.width) this.errors.push(`${name} is ${width} px wide in a window of ${NARROW.width} px`);
    await this.page.setViewport(WIDE);
  }

  /** Answers a path of the API in place of the broker, for a state that takes too long to set up. */
  async answer(path: string, body: object) {
    if (this.answers.size === 0) {
      await this.page.setRequestInterception(true);
      this.page.on("request", (request) => {
        const answer = this.answers.get(request.url().split("/api/v1/")[1] ?? "");
        void (answer ? request.respond({ body: answer }) : request.continue());
      });
    }
    this.answers.set(path, JSON.stringify(body));
  }

  /** Chromium logs each refused request as an error. This allows one status until the test ends. */
  expectStatus(status: number) {
    this.expectedStatus = status;
  }

  /** Fails if the page has logged errors, or a view has failed its inspection, since the last call. */
  assertNoErrors() {
    const { errors } = this;
    this.errors = [];
    this.expectedStatus = undefined;
    assert.deepEqual(errors, []);
  }

  private async screenshot(name: string) {
    if (!SCREENSHOTS) return;
    // Charts follow a new size in the next frame.
    await this.page.evaluate(
      () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
    );
    await this.page.screenshot({ path: `${SCREENSHOTS}/${name}.png` });
  }

  /** The enabled, visible control with this name. */
  private async find(selector: string, name: string): Promise<ElementHandle<HTMLElement>> {
    const waiting = this.page.waitForFunction(
      (selector, name) =>
        [...(document.querySelector("dialog[open]") ?? document).querySelectorAll<HTMLInputElement>(selector)].find(
          (control) =>
            !control.disabled &&
            control.checkVisibility() &&
            (control.ariaLabel ?? (control.labels?.[0] ?? control).innerText).trim() === name,
        ),
      { polling: 30 },
      selector,
      name,
    );
    return (await this.explained(`find ${name}`, waiting)) as ElementHandle<HTMLElement>;
  }

  private async explained<T>(action: string, waiting: Promise<T>): Promise<T> {
    try {
      return await waiting;
    } catch (cause) {
      throw new Error(`Failed to ${action}. The page shows:\n${(await this.text()).slice(0, 3000)}`, { cause });
    }
  }
}
