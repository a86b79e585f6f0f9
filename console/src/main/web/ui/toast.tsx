import { Store } from "../store";
import { Icon } from "./Icon";

const SHOWN_MS = { good: 5_000, danger: 12_000 };

const current = new Store<{ text: string; tone: "good" | "danger" } | null>(null);

/** Reports the outcome of an action for a few seconds. */
export function toast(text: string, tone: "good" | "danger" = "good") {
  const message = { text, tone };
  current.set(message);
  setTimeout(() => current.value === message && current.set(null), SHOWN_MS[tone]);
}

export function Toasts() {
  const message = current.use();
  return (
    <div class="toasts" role="status">
      {message && (
        <p class={message.tone}>
          <Icon name={message.tone === "good" ? "check" : "warning"} />
          {message.text}
        </p>
      )}
    </div>
  );
}
