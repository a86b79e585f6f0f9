// The place in the console is the URL's fragment, such as `#/topics/orders?text=tea`.
import { Store } from "./store";

export type Params = Record<string, string | number | null | undefined>;

export interface Place {
  path: string[];
  params: Record<string, string | undefined>;
}

const place = new Store(parse());
addEventListener("hashchange", () => place.set(parse()));

export const usePlace = () => place.use();
export const useParams = () => place.use().params;

export function link(path: string[], params: Params = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value != null && value !== "") query.set(name, String(value));
  }
  return `#/${path.map(encodeURIComponent).join("/")}${query.size > 0 ? `?${query}` : ""}`;
}

/** A link to the present view with other parameters. */
export const linkWith = (params: Params) => link(place.value.path, { ...place.value.params, ...params });

export function navigate(href: string) {
  history.pushState(null, "", href);
  place.set(parse());
}

/** Changes parameters of the present view, without an entry in the browser's history. */
export function setParams(params: Params) {
  history.replaceState(null, "", linkWith(params));
  place.set(parse());
}

function parse(): Place {
  const [, path = "", query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return {
    path: path.split("/").filter(Boolean).map(decode),
    params: Object.fromEntries(new URLSearchParams(query)),
  };
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
