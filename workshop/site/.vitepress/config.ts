import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { slug } from "github-slugger";
import type MarkdownIt from "markdown-it";
import { defineConfig } from "vitepress";
import { brokenLinks } from "../src/links.ts";
import { Manual } from "../src/Manual.ts";
import { manualMarkdown } from "../src/markdown.ts";
import { BASE, OUTPUT, REPOSITORY, STAGE } from "../src/places.ts";
import { miniSearch } from "../src/search.ts";

const manual = new Manual(REPOSITORY);
const sidebar = manual.navigation();
manual.stage(STAGE);

// The mark and the colours are the console's. Only the `:root` rules of its style sheet apply to the site.
const web = `${REPOSITORY}/console/src/main/web`;
const colours = readFileSync(`${web}/styles/base.css`, "utf8").match(/^:root[^}]*}/gm) ?? [];
writeFileSync(`${STAGE}/colours.css`, colours.join("\n").replace('[data-theme="dark"]', ".dark"));
copyFileSync(`${web}/mark.svg`, `${STAGE}/public/mark.svg`);

export default defineConfig({
  title: "Barnabas",
  description: "The manual of Barnabas, an event streaming platform that speaks the Apache Kafka protocol",
  base: BASE,
  srcDir: STAGE,
  outDir: OUTPUT,
  cacheDir: "target/cache",
  head: [["link", { rel: "icon", href: `${BASE}mark.svg` }]],
  // Without this, each page would contain the whole configuration.
  metaChunk: true,
  // VitePress does not check anchors, so buildEnd checks all links.
  ignoreDeadLinks: true,
  buildEnd() {
    const broken = brokenLinks(OUTPUT, BASE);
    if (broken.length > 0) throw new Error(`The site has broken links:\n${broken.join("\n")}`);
  },
  markdown: {
    theme: { light: "github-light-high-contrast", dark: "github-dark-default" },
    anchor: { slugify: (heading) => slug(heading) },
    attrs: { disable: true },
    config: (md) => {
      md.core.ruler.disable("emoji");
      // VitePress has its own copy of markdown-it's types.
      manualMarkdown(md as unknown as MarkdownIt, (page, link) => manual.address(page, link));
    },
  },
  // The search's index is one large file, which is loaded when the search opens.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    logo: { src: "/mark.svg", alt: "" },
    nav: sidebar.flatMap(({ text, items = [] }) => {
      const links = items.flatMap((item) => [item, ...(item.items ?? [])]).map((item) => `^${item.link}`);
      const activeMatch = links.join("|").replaceAll(".html", "$");
      return text && items[0]?.link ? [{ text, link: items[0].link, activeMatch }] : [];
    }),
    sidebar,
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true, miniSearch } },
  },
});
