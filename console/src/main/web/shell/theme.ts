import { recall, remember, Store } from "../store";

export type ThemeChoice = "system" | "light" | "dark";

const system = matchMedia("(prefers-color-scheme: dark)");
const saved = recall("theme");

export const themeChoice = new Store<ThemeChoice>(saved === "light" || saved === "dark" ? saved : "system");

/** The theme in effect, for what is drawn on a canvas. */
export const theme = new Store("light");

export function chooseTheme(choice: ThemeChoice) {
  remember("theme", choice);
  themeChoice.set(choice);
  apply();
}

function apply() {
  const name = themeChoice.value === "system" ? (system.matches ? "dark" : "light") : themeChoice.value;
  document.documentElement.dataset.theme = name;
  theme.set(name);
}

system.addEventListener("change", apply);
apply();
