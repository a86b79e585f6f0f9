import { useLayoutEffect, useState } from "preact/hooks";

/** A value outside the component tree. Components that call `use` are rendered again when it changes. */
export class Store<T> {
  private readonly listeners = new Set<() => void>();

  constructor(public value: T) {}

  set(value: T) {
    this.value = value;
    for (const listener of this.listeners) listener();
  }

  use(): T {
    const [, setVersion] = useState(0);
    const rendered = this.value;
    useLayoutEffect(() => {
      const listener = () => setVersion((version) => version + 1);
      if (rendered !== this.value) listener();
      this.listeners.add(listener);
      return () => this.listeners.delete(listener);
    }, []);
    return rendered;
  }
}

/** Reads what this browser remembers. A browser may refuse storage. */
export function recall(key: string): string | null {
  try {
    return localStorage.getItem(`barnabas.${key}`);
  } catch {
    return null;
  }
}

export function remember(key: string, value: string | null) {
  try {
    if (value === null) localStorage.removeItem(`barnabas.${key}`);
    else localStorage.setItem(`barnabas.${key}`, value);
  } catch {
    // The value then lasts until the page is closed.
  }
}
