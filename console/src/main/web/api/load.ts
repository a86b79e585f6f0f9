// Loads data for components, and keeps it fresh while the page is visible.
import { useEffect, useRef, useState } from "preact/hooks";
import { Store } from "../store";
import { ApiError, call, type Input, type Output, type Route, toError } from "./client";

const REFRESH_MS = 5_000;
const REMEMBERED_MAX = 20;

/** After a failed refresh there are both the earlier data and the error. */
export interface Loaded<T> {
  data?: T;
  error?: Error;
}

interface Options {
  /** 0 loads only once, and after changes. */
  refreshMs?: number;
  enabled?: boolean;
  /** Whether to show the data of the previous input until that of the new one arrives. */
  keep?: boolean;
  /**
   * Whether a new input waits for the request in progress, instead of aborting it. The broker finishes an aborted
   * request, and refuses costly ones while too many are in progress.
   */
  costly?: boolean;
}

/** The brokers measure lag and sizes in intervals, so the effect of a change shows with a delay. */
const AFTER_CHANGE = { forMs: 6_000, refreshMs: 1_000 };

/** Counts the changes that were made from this page. */
export const changes = new Store(0);
let changedAtMs = 0;

/** The latest responses, so that a view that was open before appears at once. */
const remembered = new Map<string, unknown>();

/** Loads everything on the page again, after a change. */
export function reloadAll() {
  remembered.clear();
  changedAtMs = Date.now();
  changes.set(changes.value + 1);
}

export function useApi<R extends Route>(route: R, input: Input<R>, options?: Options): Loaded<Output<R>> {
  return useLoad(route + JSON.stringify(input), (signal) => call(route, input, signal), options);
}

/** The key identifies what `load` returns. */
export function useLoad<T>(key: string, load: (signal: AbortSignal) => Promise<T>, options: Options = {}): Loaded<T> {
  const { refreshMs = REFRESH_MS, enabled = true, keep = false, costly = false } = options;
  const [state, setState] = useState<Loaded<T> & { key?: string }>({});
  const inProgress = useRef<Promise<unknown>>(Promise.resolve());
  const version = changes.use();

  useEffect(() => {
    if (!enabled) return;
    const abort = new AbortController();
    const { signal } = abort;
    void (async () => {
      do {
        try {
          if (costly) await inProgress.current;
          if (signal.aborted) return;
          const request = load(costly ? new AbortController().signal : signal);
          inProgress.current = Promise.allSettled([request]);
          const data = await request;
          if (signal.aborted) return;
          keepResponse(key, data);
          setState({ key, data });
        } catch (thrown) {
          if (signal.aborted) return;
          const error = toError(thrown);
          const refused = error instanceof ApiError && error.status >= 400 && error.status < 500;
          remembered.delete(key);
          setState((before) => ({ key, error, data: before.key === key && !refused ? before.data : undefined }));
          if (refused && error.status !== 404) return;
        }
      } while (
        refreshMs > 0 &&
        (await pause(Date.now() - changedAtMs < AFTER_CHANGE.forMs ? AFTER_CHANGE.refreshMs : refreshMs, signal))
      );
    })();
    return () => abort.abort();
  }, [key, enabled, refreshMs, version]);

  if (!enabled) return {};
  if (state.key === key) return state;
  return { data: (remembered.get(key) as T | undefined) ?? (keep ? state.data : undefined) };
}

/** Waits for a time, and then until the page is visible. Returns false if it was aborted meanwhile. */
export async function pause(ms: number, signal: AbortSignal): Promise<boolean> {
  await new Promise((resolve) => setTimeout(resolve, ms));
  if (document.hidden && !signal.aborted) {
    await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
  }
  return !signal.aborted;
}

/** Follows a value once it has stopped changing, for requests that depend on what is typed. */
export function useSettled<T>(value: T, delayMs = 300): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [JSON.stringify(value)]);
  return settled;
}

function keepResponse(key: string, data: unknown) {
  remembered.delete(key);
  remembered.set(key, data);
  for (const oldest of [...remembered.keys()].slice(0, -REMEMBERED_MAX)) remembered.delete(oldest);
}
