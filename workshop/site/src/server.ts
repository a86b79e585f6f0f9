// Serves the built site. `vitepress preview` is not used, because it listens on all interfaces.

import { defineConfig } from "vite";
import { BASE, OUTPUT } from "./places.ts";

export default defineConfig({
  appType: "mpa",
  base: BASE,
  build: { outDir: OUTPUT },
  preview: { host: "127.0.0.1", port: Number(process.env.DOCS_PORT ?? 4173), cors: false },
});
