import type { SqlStatus } from "#api";
import { call } from "../../api/client";
import { reloadAll, useApi } from "../../api/load";
import { Prose } from "../../ui/content";
import { Action } from "../../ui/controls";
import { useAction } from "../../ui/form";
import { Card, Page, Tabs } from "../../ui/Page";
import { Await, Empty, Failure } from "../../ui/states";
import { Queries } from "./Queries";
import { Workspace } from "./Workspace";

const TABS = [
  { id: "editor", title: "Editor", href: "#/sql" },
  { id: "queries", title: "Running queries", href: "#/sql/queries" },
];

export function Sql({ tab = "editor" }: { tab?: string }) {
  const loaded = useApi("GET /sql", {});
  return (
    <Page title="SQL" summary="Query topics as streams and tables">
      <Await loaded={loaded}>
        {(status) =>
          status.state === "running" || status.state === "standby" ? (
            <>
              <Tabs current={tab} tabs={TABS} />
              {tab === "queries" ? <Queries /> : <Workspace />}
            </>
          ) : (
            <NotRunning status={status} />
          )
        }
      </Await>
    </Page>
  );
}

const EXPLANATIONS: Record<string, [string, string]> = {
  idle: ["SQL is not started", "The SQL server is a process beside a broker. It uses no memory until you start it."],
  starting: ["SQL is starting", "This takes a few seconds. The editor opens by itself."],
  failed: ["The SQL server has failed", "'./barnabas sql --status' and the broker's log tell more."],
  disabled: ["SQL is disabled", "No broker of this cluster may run a SQL server. Enable it in a broker's settings."],
};

function NotRunning({ status: { state, reason } }: { status: SqlStatus }) {
  const start = useAction(async () => {
    await call("POST /sql/start", {});
    reloadAll();
  });
  const [title, text] = EXPLANATIONS[state] ?? [`The SQL server is ${state}`, ""];
  const action = state === "idle" && (
    <Action kind="primary" icon="play" needs="ALTER_CONFIGS" busy={start.busy} onClick={start.run}>
      Start SQL
    </Action>
  );
  return (
    <>
      {start.error && <Failure error={start.error} />}
      <Card>
        <Empty icon="sql" title={title} action={action}>
          <Prose text={state === "disabled" && reason ? reason : `${reason} ${text}`} />
        </Empty>
      </Card>
    </>
  );
}
