// Small pieces that show data. All of them render it as text.
import type { ComponentChildren } from "preact";
import { words } from "../format";
import { isJson, tokens } from "../json";
import { link } from "../router";
import { Icon, type IconName } from "./Icon";

export type Tone = "neutral" | "good" | "warning" | "danger" | "accent";

const COLOURED_LENGTH_MAX = 100_000;

export function Badge(props: { tone?: Tone; icon?: IconName; children: ComponentChildren }) {
  return (
    <span class={`badge ${props.tone ?? "neutral"}`}>
      {props.icon && <Icon name={props.icon} />}
      {props.children}
    </span>
  );
}

const STATE_TONES: [RegExp, Tone][] = [
  [/^(up|stable|running)$/i, "good"],
  [/^(down|failed|blocked|error|dead|offline)$/i, "danger"],
  [/^(unreachable|unassigned|ongoing|prepar|completing|reconciling|assigning|restarting|starting)/i, "warning"],
];

/** The state of a node, group, transaction, query or connector. */
export function State({ state }: { state: string }) {
  const tone = STATE_TONES.find(([pattern]) => pattern.test(state))?.[1] ?? "neutral";
  return <span class={`state ${tone}`}>{words(state)}</span>;
}

export function Stats({ children }: { children: ComponentChildren }) {
  return <dl class="stats card">{children}</dl>;
}

export function Stat(props: { label: string; value: string; note?: string; tone?: Tone }) {
  return (
    <div>
      <dt>{props.label}</dt>
      <dd>{props.value}</dd>
      {props.note && <dd class={`stat-note ${props.tone ?? ""}`}>{props.note}</dd>}
    </div>
  );
}

/** A share from 0 to 1 as a bar, beside its figure. */
export function Meter(props: { share: number; tone?: Tone; children?: ComponentChildren }) {
  const share = Math.min(1, props.share || 0);
  return (
    <span class="meter">
      {props.children}
      <span class={`meter-track ${props.tone ?? "accent"}`}>
        <span style={{ width: share > 0 ? `max(2px, ${share * 100}%)` : 0 }} />
      </span>
    </span>
  );
}

/** Names and values. Those without a value are left out. */
export function Facts({ facts }: { facts: [string, ComponentChildren][] }) {
  return (
    <dl class="facts">
      {facts.map(([name, value]) =>
        value == null || value === "" ? null : (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ),
      )}
    </dl>
  );
}

/** A message of the broker, with the commands that it quotes set as code. */
export function Prose({ text }: { text: string }) {
  return (
    <>
      {text
        .split(/'((?:[^\s']*\/)?barnabas [^']*)'/)
        .map((part, index) => (index % 2 ? <Command key={index} text={part} /> : part))}
    </>
  );
}

/** A command that describes a topic or group links to the view with the same facts. */
function Command({ text }: { text: string }) {
  const [, section, name] = /barnabas (topics|groups) describe (\w[\w.-]*)$/.exec(text) ?? [];
  const code = <code>{text}</code>;
  return section && name ? (
    <a href={link(section === "topics" ? [section, name, "partitions"] : [section, name])}>{code}</a>
  ) : (
    code
  );
}

export function Advice({ items }: { items: string[] }) {
  if (items.length === 0) return null;
  return (
    <ul class="advice">
      {items.map((text) => (
        <li key={text}>
          <Prose text={text} />
        </li>
      ))}
    </ul>
  );
}

/** Colours the text if it is JSON. */
export function Coloured({ text, json = isJson(text) }: { text: string; json?: boolean }) {
  if (!json || text.length > COLOURED_LENGTH_MAX) return <>{text}</>;
  const all = tokens(text);
  return (
    <>
      {all.map((token, index) => {
        const kind =
          token[0] === '"' ? (all[index + 1] === ":" ? "key" : "string") : /^[\w-]/.test(token) ? "literal" : "";
        return kind ? (
          <span key={index} class={`token-${kind}`}>
            {token}
          </span>
        ) : (
          token
        );
      })}
    </>
  );
}

export function Code({ text }: { text: string }) {
  return (
    <pre class="code">
      <Coloured text={text} />
    </pre>
  );
}

export const TopicLink = ({ name }: { name: string }) => <a href={link(["topics", name])}>{name}</a>;
export const GroupLink = ({ id }: { id: string }) => <a href={link(["groups", id])}>{id}</a>;
