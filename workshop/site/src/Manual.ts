import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import MarkdownIt from "markdown-it";
import type { DefaultTheme } from "vitepress";

const HOME = "README.md";
const CONTENTS = "docs/README.md";
const PAGE = /^(docs\/.*|[^/]*)\.md$/;
const SHOWN_BY_BROWSERS = /\.(png|jpg|gif|webp|svg|json|txt)$/;
const parser = new MarkdownIt({ html: true });

/** The manual's pages, and the files and folders that they link to. All paths are relative to the repository. */
export class Manual {
  readonly pages: string[];
  private readonly files: string[];
  private readonly root: string;

  constructor(root: string) {
    this.root = root;
    this.files = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
      cwd: root,
      encoding: "utf8",
      maxBuffer: 1 << 26,
    })
      .split("\0")
      .filter((file) => file && existsSync(join(root, file)))
      .sort();
    this.pages = this.files.filter((file) => PAGE.test(file));
  }

  /** Writes VitePress's input: the pages, a list for each linked folder, and the linked files in `public`. */
  stage(folder: string) {
    rmSync(folder, { recursive: true, force: true });
    const write = (path: string, content: string | Buffer) => {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    };
    const linked = new Set<string>();
    for (const page of this.pages) {
      write(stagedName(page), this.read(page));
      for (const link of linksIn(this.read(page))) linked.add(targetOf(page, link));
    }
    // The loop also visits what it adds.
    for (const path of linked) {
      if (this.pages.includes(path)) continue;
      if (this.files.includes(path)) write(`public/${publishedName(path)}`, readFileSync(join(this.root, path)));
      const inside = this.filesIn(path);
      if (inside.length === 0 || this.pages.includes(`${path}/README.md`)) continue;
      const texts = inside.filter((file) => !readFileSync(join(this.root, file)).includes(0));
      for (const file of texts) linked.add(file);
      write(`${path}/index.md`, this.listing(path, texts, inside.length - texts.length));
    }
  }

  /** The address on the site, without the base, for a link in a page. A link to nothing stays as it is. */
  address(page: string, link: string): string {
    const path = targetOf(page, link);
    const anchor = link.replace(/^[^#]*/, "");
    if (this.pages.includes(path)) return encodeURI(pageAddress(path)) + anchor;
    if (this.files.includes(path)) return encodeURI(`/${publishedName(path)}`);
    return this.filesIn(path).length > 0 ? encodeURI(`/${path}/`) + anchor : link;
  }

  /**
   * Derives the sidebar from docs/README.md. A heading begins a group. A line's first link is an entry, and the line's
   * other pages are listed below that entry, unless they begin a line of their own. Fails if a page is left over.
   */
  navigation(): DefaultTheme.SidebarItem[] {
    const lines = this.read(CONTENTS).split("\n");
    const targetsIn = (line: string) => linksIn(line).map((link) => targetOf(CONTENTS, link));
    const entries = new Set(lines.map((line) => targetsIn(line)[0]));
    const placed = new Set([HOME, CONTENTS]);
    const item = (path: string, text: string, others: string[]): DefaultTheme.SidebarItem => {
      placed.add(path);
      const items = others
        .flatMap((other) => [other, ...this.filesIn(other)])
        .filter((page) => this.pages.includes(page) && !entries.has(page))
        .flatMap((page) => (placed.has(page) ? [] : [item(page, this.title(page), [])]));
      const link = this.address(HOME, path);
      return { text: parser.renderInline(text), link, ...(items.length > 0 && { items, collapsed: true }) };
    };
    let items: DefaultTheme.SidebarItem[] = [
      { text: "Overview", link: pageAddress(HOME) },
      { text: "All pages", link: pageAddress(CONTENTS) },
    ];
    const groups: DefaultTheme.SidebarItem[] = [{ items }];
    for (const line of lines) {
      const targets = targetsIn(line);
      if (line.startsWith("## ")) {
        items = [];
        groups.push({ text: line.slice(3), items, collapsed: groups.length > 2 });
      } else if (targets[0] && !placed.has(targets[0])) {
        items.push(item(targets[0], /\[(.*?)\]\(/.exec(line)?.[1] ?? "", targets));
      }
    }
    const missing = this.pages.filter((page) => !placed.has(page));
    if (missing.length > 0) throw new Error(`Add a link in ${CONTENTS} to each of these pages: ${missing.join(", ")}`);
    return groups;
  }

  private listing(folder: string, files: string[], binaryCount: number): string {
    const lines = files.map((file) => {
      const name = posix.relative(folder, file);
      return `- [${this.pages.includes(file) ? this.title(file) : `\`${name}\``}](${encodeURI(name)})`;
    });
    const rest = binaryCount > 0 ? `Binary files that are only in the repository: ${binaryCount}.` : "";
    return `# ${folder}\n\n${lines.join("\n")}\n\n${rest}\n`;
  }

  private title = (page: string) => /^# (.+)/m.exec(this.read(page))?.[1] ?? page;
  private filesIn = (folder: string) => this.files.filter((file) => file.startsWith(`${folder}/`));
  private read = (page: string) => readFileSync(join(this.root, page), "utf8").replace(/^\uFEFF|\r/g, "");
}

const stagedName = (page: string) => page.replace(/(^|\/)README\.md$/, "$1index.md");
const pageAddress = (page: string) => `/${stagedName(page)}`.replace(/\/index\.md$/, "/").replace(/\.md$/, ".html");

/** Browsers download a source file, but show it under a name with `.txt`. Many servers hide names with a dot first. */
const publishedName = (file: string) =>
  `files/${file}${SHOWN_BY_BROWSERS.test(file) ? "" : ".txt"}`.replaceAll("/.", "/_.");

/** The path that a link leads to; empty for another site or for an anchor in the same page. */
function targetOf(page: string, link: string): string {
  if (/^([a-z]+:|\/\/|#|$)/i.test(link)) return "";
  return posix.join(posix.dirname(page), decodeURI(link.replace(/#.*/, ""))).replace(/\/$/, "");
}

function linksIn(markdown: string): string[] {
  return parser
    .parse(markdown, {})
    .flatMap((block) => block.children ?? [])
    .flatMap((token) => token.attrGet("href") ?? token.attrGet("src") ?? []);
}
