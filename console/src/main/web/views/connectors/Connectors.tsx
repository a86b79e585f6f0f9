import type { ConnectorRow, Connectors as Worker } from "#api";
import { useApi } from "../../api/load";
import { capitalized, plural } from "../../format";
import { link, useParams } from "../../router";
import { Prose, State } from "../../ui/content";
import { Action } from "../../ui/controls";
import { Card, Page } from "../../ui/Page";
import { Await, Empty } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { NewConnector } from "./ConnectorForm";

/** A connector whose task has failed counts as failed. */
export const stateOf = (row: ConnectorRow) =>
  row.tasks.some((task) => task.state === "FAILED") ? "FAILED" : row.state;
export const classOf = (row: ConnectorRow) => row.settings["connector.class"]?.split(".").at(-1);

/** The innermost cause in a stack trace, which usually says what is wrong. */
export function causeOf(trace: string): string {
  const lines = trace.split("\n");
  const cause = lines.findLast((line) => line.startsWith("Caused by: ")) ?? lines[0] ?? "";
  return cause.replace(/^Caused by: /, "").replace(/^([a-z]\w*\.)+/, "");
}

const COLUMNS: Column<ConnectorRow>[] = [
  {
    title: "Connector",
    kind: "text",
    sort: (row) => row.name,
    cell: (row) => {
      const error = row.error ?? row.tasks.find((task) => task.error)?.error;
      return (
        <>
          <a href={link(["connectors", row.name])}>{row.name}</a>
          {error && <p class="hint danger">{causeOf(error)}</p>}
        </>
      );
    },
  },
  { title: "State", sort: stateOf, cell: (row) => <State state={stateOf(row)} /> },
  { title: "Type", minor: true, sort: (row) => row.type, cell: (row) => capitalized(row.type) },
  { title: "Class", minor: true, cell: (row) => <span class="muted">{classOf(row)}</span> },
  {
    title: "Tasks running",
    kind: "number",
    minor: true,
    cell: ({ tasks }) => `${tasks.filter((task) => task.state === "RUNNING").length} of ${tasks.length}`,
  },
];

export function Connectors() {
  const loaded = useApi("GET /connectors", {});
  const { dialog } = useParams();
  const running = loaded.data?.state === "running";
  const create = running && (
    <Action kind="primary" icon="plus" opens={{ dialog: "create" }} needs="ALTER_CONFIGS">
      Create connector
    </Action>
  );
  const none = (
    <Empty icon="connector" title="No connectors yet" action={create}>
      Create one from an installed plugin.
    </Empty>
  );
  const summary = running
    ? plural(loaded.data?.connectors.length ?? 0, "connector")
    : "Copy data between topics and other systems";
  return (
    <Page title="Connectors" summary={summary} actions={create}>
      <Await loaded={loaded}>
        {(worker) => (
          <Card>
            {running ? (
              <Table
                label="Connectors"
                rows={worker.connectors}
                rowKey={(row) => row.name}
                columns={COLUMNS}
                sortedBy="Connector"
                linked
                empty={none}
              />
            ) : (
              <NotRunning worker={worker} />
            )}
          </Card>
        )}
      </Await>
      {dialog === "create" && running && <NewConnector taken={loaded.data?.connectors.map((row) => row.name) ?? []} />}
    </Page>
  );
}

const EXPLANATIONS: Record<string, [string, string]> = {
  idle: [
    "No connector plugin is installed",
    "Install one by its Maven coordinates, then create connectors here: './barnabas connect plugins add org.apache.kafka:connect-file:4.3.1'",
  ],
  installing: ["Plugins are being installed", "The connectors appear here when that is done."],
  starting: ["Kafka Connect is starting", "The connectors appear here in a few seconds."],
  failed: ["Kafka Connect has failed", "'./barnabas connect workers' tells more."],
  disabled: ["Kafka Connect is disabled", "This broker runs no worker. Enable it in the broker's settings."],
};

export function NotRunning({ worker: { state, reason } }: { worker: Worker }) {
  const [title, text] = EXPLANATIONS[state] ?? [`Kafka Connect is ${state}`, ""];
  return (
    <Empty icon="connector" title={title}>
      <Prose text={state === "disabled" && reason ? reason : `${reason} ${text}`} />
    </Empty>
  );
}
