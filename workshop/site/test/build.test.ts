import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import MarkdownIt from "markdown-it";
import { brokenLinks } from "../src/links.ts";
import { Manual } from "../src/Manual.ts";
import { manualMarkdown } from "../src/markdown.ts";

const scratch = mkdtempSync(join(tmpdir(), "site-"));
after(() => rmSync(scratch, { recursive: true }));

test("a link to a missing file or heading, or outside the base, is broken, and so is a foreign image", () => {
  const links = ["b.html#there", "/m/", "https://example.org/", "c.html", "b.html#gone", "#gone", "/b.html"];
  const folder = repositoryWith({
    "index.html": `${links.map((link) => `<a href="${link}">`).join("")}<img src="https://example.org/a.png">`,
    "b.html": '<h2 id="there">',
  });

  assert.deepEqual(brokenLinks(folder, "/m/"), [
    "index.html: c.html leads to no file",
    "index.html: b.html#gone leads to no heading",
    "index.html: #gone leads to no heading",
    "index.html: /b.html leads to no file",
    "index.html: https://example.org/a.png is loaded from another host",
  ]);
});

test("a line's first link is an entry of the navigation, with the line's other pages below it", () => {
  const folder = repositoryWith({
    "docs/README.md": "## Use\n| [First](a.md) | [b](b.md), [c](c.md#x) |\n| [Third](c.md) | |",
    "docs/a.md": "# A",
    "docs/b.md": "\uFEFF# Title of b\r\n",
    "docs/c.md": "# C",
  });

  assert.deepEqual(new Manual(folder).navigation()[1]?.items, [
    { text: "First", link: "/docs/a.html", collapsed: true, items: [{ text: "Title of b", link: "/docs/b.html" }] },
    { text: "Third", link: "/docs/c.html" },
  ]);
});

test("a page that is in no navigation fails the build", () => {
  const folder = repositoryWith({ "docs/README.md": "# Manual", "docs/forgotten.md": "# Forgotten" });

  assert.throws(() => new Manual(folder).navigation(), /docs\/forgotten\.md/);
});

test("a linked folder becomes a list, and its text files are published", () => {
  const folder = repositoryWith({ "README.md": "[x](chart)", "chart/a.yaml": "a: 1", "chart/b.bin": "\0" });
  const manual = new Manual(folder);

  manual.stage(join(scratch, "staged"));

  assert.match(readFileSync(join(scratch, "staged/chart/index.md"), "utf8"), /\(a\.yaml\)\n\nBinary .*: 1\./);
  assert.equal(
    readFileSync(join(scratch, "staged/public", manual.address("chart/index.md", "a.yaml")), "utf8"),
    "a: 1",
  );
});

test("angle brackets and braces stay text", () => {
  assert.equal(
    render("<name>\n\nUse <topic> or {{ x }}<br>"),
    "<div v-pre>\n<p>&lt;name&gt;\n</p><p>Use &lt;topic&gt; or {{ x }}<br></p>\n</div>\n",
  );
});

test("tabs without an end or without a heading fail the build", () => {
  assert.throws(() => render("<!-- tabs -->\n## A"), /a\.md: <!-- tabs --> needs/);
  assert.throws(() => render("<!-- tabs -->\n\ntext\n\n<!-- /tabs -->"), /a\.md: <!-- tabs --> needs/);
});

function render(markdown: string): string {
  const md = new MarkdownIt({ html: true });
  manualMarkdown(md, (_, link) => link);
  return md.render(markdown, { relativePath: "a.md" });
}

function repositoryWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(scratch, "repository-"));
  execFileSync("git", ["init", "--quiet", folder]);
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  }
  return folder;
}
