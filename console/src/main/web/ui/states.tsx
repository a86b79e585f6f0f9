// What a view shows while its data is loading, missing or refused.
import type { ComponentChildren } from "preact";
import { ApiError } from "../api/client";
import { type Loaded, reloadAll } from "../api/load";
import { useUser } from "../api/session";
import { capitalized } from "../format";
import { link, setParams } from "../router";
import { Prose, type Tone } from "./content";
import { Button } from "./controls";
import { Icon, type IconName } from "./Icon";

/** Renders loaded data, or else the wait or the failure. */
export function Await<T>({ loaded, children }: { loaded: Loaded<T>; children: (data: T) => ComponentChildren }) {
  const { data, error } = loaded;
  return (
    <>
      {error && (
        <Failure error={error} retry>
          {data !== undefined && "What you see below may be out of date."}
        </Failure>
      )}
      {data !== undefined ? children(data) : !error && <Loading />}
    </>
  );
}

export function Loading() {
  return (
    <div class="loading" role="status">
      <span class="visually-hidden">Loading</span>
      <i />
      <i />
      <i />
    </div>
  );
}

export function Empty(props: {
  icon?: IconName;
  title: string;
  action?: ComponentChildren;
  children?: ComponentChildren;
}) {
  return (
    <div class="empty">
      {props.icon && (
        <span class="empty-icon">
          <Icon name={props.icon} />
        </span>
      )}
      <strong>{props.title}</strong>
      <p>{props.children}</p>
      {props.action}
    </div>
  );
}

export function NoMatch({ noun }: { noun: string }) {
  const clear = <Button onClick={() => setParams({ filter: null })}>Clear the filter</Button>;
  return (
    <Empty icon="search" title={`No ${noun} matches`} action={clear}>
      Try a shorter part of the name.
    </Empty>
  );
}

export function Notice(props: {
  tone?: Tone;
  icon?: IconName;
  action?: ComponentChildren;
  children: ComponentChildren;
}) {
  const { tone = "neutral" } = props;
  return (
    <div class={`notice ${tone}`} role={tone === "danger" ? "alert" : undefined}>
      <Icon name={props.icon ?? (tone === "warning" || tone === "danger" ? "warning" : "info")} />
      <div>{props.children}</div>
      {props.action}
    </div>
  );
}

export function Failure({ error, retry, children }: { error: Error; retry?: boolean; children?: ComponentChildren }) {
  const { hasAcls } = useUser();
  const refusal = error instanceof ApiError ? error : undefined;
  const mayPass = !refusal || refusal.status === 0 || refusal.status >= 500;
  // A message may begin with a name, whose letter case matters.
  const message = /^(a|an|the|no|not|you|this|there) /.test(error.message) ? capitalized(error.message) : error.message;
  return (
    <Notice tone="danger" action={retry && mayPass && <Button onClick={reloadAll}>Try again</Button>}>
      <span class="lines">
        <Prose text={message} />
      </span>{" "}
      {children}
      {refusal?.status === 403 && hasAcls && (
        <a href={link(["security", "check"], { ...refusal.resource })}>Why was this refused?</a>
      )}
    </Notice>
  );
}

/** Warns that figures lack the part of brokers that did not answer in time. */
export function SilentBrokers({ ids = [] }: { ids?: number[] }) {
  if (ids.length === 0) return null;
  return (
    <Notice tone="warning">
      {ids.length === 1 ? "Node" : "Nodes"} {ids.join(", ")} did not answer in time, so these figures may be incomplete.
      See the <a href="#/overview">overview</a>.
    </Notice>
  );
}
