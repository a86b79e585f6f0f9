import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import type { Operation } from "../api/client";
import { useUser } from "../api/session";
import { type Params, setParams, useParams } from "../router";
import { Icon, type IconName } from "./Icon";
import { toast } from "./toast";

interface ButtonProps extends Omit<JSX.ButtonHTMLAttributes<HTMLButtonElement>, "icon"> {
  kind?: "primary" | "danger" | "quiet";
  icon?: IconName;
  /** Unlike a disabled button, a busy one keeps the focus. */
  busy?: boolean;
}

export function Button({ kind, icon, busy, children, ...rest }: ButtonProps) {
  return (
    <button type="button" class={`button ${kind ?? ""}`} aria-busy={busy} {...rest}>
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

export function IconButton({ label, class: extra, ...rest }: ButtonProps & { label: string }) {
  return <Button class={`button quiet square ${extra ?? ""}`} aria-label={label} title={label} {...rest} />;
}

interface ActionProps extends ButtonProps {
  /** The parameters that open the action's dialog. */
  opens?: Params;
  needs?: Operation;
  /** The user's permissions on the resource; those on the cluster unless given. */
  permissions?: Operation[];
}

/** A button that changes something. A read-only console hides it, and a missing permission disables it. */
export function Action({ opens, needs, permissions, ...rest }: ActionProps) {
  const user = useUser();
  if (user.readOnly) return null;
  const refused = needs && !(permissions ?? user.clusterPermissions).includes(needs);
  const refusal = refused ? { disabled: true, title: `This needs the permission ${needs}.` } : {};
  return <Button onClick={() => opens && setParams(opens)} {...rest} {...refusal} />;
}

export function CopyButton({ text, label }: { text: string; label: string }) {
  // Browsers offer the clipboard only over TLS and on loopback.
  if (!navigator.clipboard) return null;
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => toast("Copied."),
      () => toast("The browser refused to copy. Select the text instead.", "danger"),
    );
  return <IconButton icon="copy" label={label} onClick={copy} />;
}

interface SegmentedProps<T extends string> {
  label: string;
  value: T;
  options: Record<T, string>;
  /** Shown instead of the options' names. */
  icons?: Record<T, IconName>;
  onChange: (value: NoInfer<T>) => void;
}

export function Segmented<T extends string>({ label, value, options, icons, onChange }: SegmentedProps<T>) {
  const name = useId();
  return (
    <div class={icons ? "segmented icons" : "segmented"} role="radiogroup" aria-label={label}>
      {(Object.keys(options) as T[]).map((option) => (
        <label key={option} title={icons && options[option]}>
          <input
            type="radio"
            name={name}
            aria-label={options[option]}
            checked={option === value}
            onChange={() => onChange(option)}
          />
          {icons ? <Icon name={icons[option]} /> : options[option]}
        </label>
      ))}
    </div>
  );
}

export function Checkbox(props: { label: string; checked: boolean; onChange: (checked: boolean) => void }) {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={props.checked}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  );
}

/** Edits the parameter `filter`, which `useFilter` applies. */
export function FilterInput({ label }: { label: string }) {
  return (
    <div class="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        spellcheck={false}
        value={useParams().filter ?? ""}
        onInput={(event) => setParams({ filter: event.currentTarget.value })}
      />
    </div>
  );
}

export function useFilter(): (text: string) => boolean {
  const wanted = (useParams().filter ?? "").trim().toLowerCase();
  return (text) => wanted === "" || text.toLowerCase().includes(wanted);
}

/** A button that discloses further buttons. */
export function Menu({ label, icon, children }: { label: string; icon?: IconName; children: ComponentChildren }) {
  const details = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = (event: Event) => {
      const menu = details.current;
      const summary = menu?.querySelector("summary");
      const isKey = event instanceof KeyboardEvent;
      if (!menu?.open || (isKey ? event.key !== "Escape" : summary?.contains(event.target as Node))) return;
      if (menu.contains(document.activeElement)) summary?.focus();
      menu.open = false;
    };
    const abort = new AbortController();
    for (const type of ["click", "keydown"]) addEventListener(type, close, { signal: abort.signal, capture: true });
    return () => abort.abort();
  }, []);
  return (
    <details class="menu" ref={details}>
      <summary class="button">
        {icon && <Icon name={icon} />}
        {label}
        <Icon name="down" />
      </summary>
      <div>{children}</div>
    </details>
  );
}

/** A checkbox for the parameter `internal`, which adds internal resources to a list. */
export function InternalCheckbox({ label }: { label: string }) {
  const { internal } = useParams();
  return (
    <Checkbox label={label} checked={Boolean(internal)} onChange={(on) => setParams({ internal: on ? 1 : null })} />
  );
}
