import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

let isFirstPage = true;

interface Props {
  title: string;
  /** The list that this page belongs to. */
  parent?: { title: string; href: string };
  badges?: ComponentChildren;
  summary?: ComponentChildren;
  actions?: ComponentChildren;
  children: ComponentChildren;
}

/** The frame of a view. After navigation its title gets the focus, so a screen reader announces it. */
export function Page({ title, parent, badges, summary, actions, children }: Props) {
  useEffect(() => {
    document.title = [title, parent?.title, "Barnabas"].filter(Boolean).join(" · ");
    if (!isFirstPage && !document.querySelector("dialog[open]")) focusTitle();
    isFirstPage = false;
    scrollTo(0, 0);
  }, [title]);
  return (
    <div class="page">
      <div class="page-head">
        <div class="page-name">
          <div class="page-title">
            {parent && (
              <a class="parent" href={parent.href}>
                {parent.title}
              </a>
            )}
            <h1 tabIndex={-1}>{title}</h1>
            {badges}
          </div>
          <p class="page-summary">{summary}</p>
        </div>
        <div class="row">{actions}</div>
      </div>
      {children}
    </div>
  );
}

export function focusTitle() {
  document.querySelector("h1")?.focus({ preventScroll: true });
}

export function Tabs({ current, tabs }: { current: string; tabs: { id: string; title: string; href: string }[] }) {
  return (
    <nav class="tabs" aria-label="Sections">
      {tabs.map(({ id, title, href }) => (
        <a key={id} href={href} aria-current={id === current ? "page" : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

export function Card(props: {
  title?: string;
  note?: ComponentChildren;
  actions?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="card">
      {props.title && (
        <div class="card-head">
          <h2>{props.title}</h2>
          <span class="hint">{props.note}</span>
          {props.actions}
        </div>
      )}
      {props.children}
    </section>
  );
}
