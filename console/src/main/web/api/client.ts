// Calls the JSON API. `#api` has the types that `npm run check` generates from its OpenAPI description.
import type { AclRow, paths } from "#api";
import { recall, remember, Store } from "../store";

type Method = "get" | "post" | "put" | "patch" | "delete";

/** A method and a path, such as `GET /topics/{topic}`. */
export type Route = {
  [P in keyof paths]: { [M in Method]: paths[P][M] extends undefined ? never : `${Uppercase<M>} ${P}` }[Method];
}[keyof paths];

type Endpoint<R> = R extends `${infer M} ${infer P extends keyof paths}` ? paths[P][Lowercase<M> & Method] : never;
type Json<T> = { content: { "application/json": T } };
type Present<T> = [NonNullable<T>] extends [never] ? unknown : NonNullable<T>;

/** The parameters of the path, and those of the query or the body, in one object. */
export type Input<R extends Route> = object &
  (Endpoint<R> extends { parameters: { path: infer T } } ? T : unknown) &
  (Endpoint<R> extends { parameters: { query?: infer T } } ? Present<T> : unknown) &
  (Endpoint<R> extends { requestBody?: Json<infer T> } ? Present<T> : unknown);

export type Output<R extends Route> = Endpoint<R> extends { responses: { 200: Json<infer T> } } ? T : never;
export type Operation = AclRow["operation"];

export interface Resource {
  resourceType: AclRow["resourceType"];
  name?: string;
}

/** A refusal of the API, or with status 0 the lack of an answer. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly resource: Resource = { resourceType: "CLUSTER" },
  ) {
    super(message);
  }
}

export const toError = (thrown: unknown) => (thrown instanceof Error ? thrown : new Error(String(thrown)));
export const hasStatus = (error: Error | undefined, status: number) =>
  error instanceof ApiError && error.status === status;

/** Whether the broker has refused the session's token. */
export const sessionExpired = new Store(false);
/** A proxy may serve the consoles of several clusters on one host. */
const TOKEN_KEY = `token:${new URL(".", location.href).pathname}`;
let token = recall(TOKEN_KEY);

export function setToken(value: string | null) {
  token = value;
  remember(TOKEN_KEY, value);
  sessionExpired.set(false);
}

export async function call<R extends Route>(route: R, input: Input<R>, signal?: AbortSignal): Promise<Output<R>> {
  return (await request(route, input, signal)).json();
}

/** This route answers an expired token like a missing one, without a 401. */
export async function loadSession(signal: AbortSignal): Promise<Output<"GET /session">> {
  const sent = token;
  const session = await call("GET /session", {}, signal);
  if (sent && sent === token && !session.principal) sessionExpired.set(true);
  return session;
}

/** Like `call`, for a response that is not one JSON value. */
export async function request<R extends Route>(route: R, input: Input<R>, signal?: AbortSignal): Promise<Response> {
  const [method = "", template = ""] = route.split(" ");
  const given = input as Record<string, unknown>;
  const rest = { ...given };
  let url = `api/v1${template}`.replace(/\{(\w+)\}/g, (_, name: string) => {
    delete rest[name];
    // A browser resolves such segments, however they are encoded.
    if (/^\.\.?$/.test(String(given[name]))) {
      throw new ApiError(400, `A browser can't open the name “${given[name]}”. Use the command line.`);
    }
    return encodeURIComponent(String(given[name]));
  });
  const headers = new Headers(token ? { Authorization: `Session ${token}` } : {});
  headers.set("Time-Zone", Intl.DateTimeFormat().resolvedOptions().timeZone);
  headers.set("Barnabas-Console", "true");
  let body: string | undefined;
  if (method === "GET" || method === "DELETE") {
    const query = Object.entries(rest).flatMap(([name, value]) => (value == null ? [] : [[name, String(value)]]));
    url += query.length > 0 ? `?${new URLSearchParams(query)}` : "";
  } else {
    headers.set("Content-Type", "application/json");
    body = JSON.stringify(rest);
  }
  const response = await fetch(url, { method, headers, body, signal }).catch((thrown) => {
    throw signal?.aborted
      ? thrown
      : new ApiError(0, "The broker does not answer. Check that it runs and can be reached.");
  });
  if (response.ok) return response;
  if (response.status === 401 && !template.startsWith("/session")) sessionExpired.set(true);
  const failure = await response.json().catch(() => ({}));
  const message =
    typeof failure.message === "string" ? failure.message : `The request failed (HTTP ${response.status}).`;
  throw new ApiError(response.status, message, resourceOf(template, given));
}

/** The resource whose ACLs decide about a request. */
function resourceOf(template: string, input: Record<string, unknown>): Resource {
  if (template.startsWith("/topics")) return { resourceType: "TOPIC", name: String(input.topic ?? input.name ?? "") };
  if (input.group) return { resourceType: "GROUP", name: String(input.group) };
  if (input.id) return { resourceType: "TRANSACTIONAL_ID", name: String(input.id) };
  if (input.subject) return { resourceType: "TOPIC", name: String(input.subject).replace(/-(key|value)$/, "") };
  return { resourceType: "CLUSTER" };
}
