import type { ConnectorAction, ConnectorRow, TaskRow } from "#api";
import { call } from "../../api/client";
import { reloadAll, useApi } from "../../api/load";
import { capitalized, count, duration, optional, rate } from "../../format";
import { link, navigate, useParams } from "../../router";
import { Facts, Stat, State, Stats } from "../../ui/content";
import { Action } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { useAction } from "../../ui/form";
import { Card, Page } from "../../ui/Page";
import { Await, Empty, Failure, Notice } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { toast } from "../../ui/toast";
import { EditConnector } from "./ConnectorForm";
import { causeOf, classOf, NotRunning, stateOf } from "./Connectors";

const REFRESH_MS = 2_000;
const SECRET_NAME = /password|secret|token|credential|jaas|\.key$/i;

const TASK_COLUMNS: Column<TaskRow>[] = [
  { title: "Task", kind: "main", cell: (task) => `Task ${task.id}` },
  { title: "State", cell: (task) => <State state={task.state} /> },
  { title: "Worker", minor: true, cell: (task) => <span class="mono">{task.worker}</span> },
];

export function Connector({ name }: { name: string }) {
  const loaded = useApi("GET /connectors", {}, { refreshMs: REFRESH_MS });
  const row = loaded.data?.connectors.find((connector) => connector.name === name);
  const act = useAction(async (action: ConnectorAction["action"]) => {
    await call("POST /connectors/{connector}/actions", { connector: name, action });
    toast(`Asked ${name} to ${action.toLowerCase()}.`);
    reloadAll();
  });
  const halted = row?.state === "PAUSED" || row?.state === "STOPPED";
  const actions = row && (
    <>
      <Action
        icon={halted ? "play" : "pause"}
        needs="ALTER_CONFIGS"
        onClick={() => act.start(halted ? "RESUME" : "PAUSE")}
      >
        {halted ? "Resume" : "Pause"}
      </Action>
      <Action icon="refresh" needs="ALTER_CONFIGS" onClick={() => act.start("RESTART")}>
        Restart
      </Action>
      <Action opens={{ dialog: "delete" }} needs="ALTER_CONFIGS">
        Delete
      </Action>
      <Action kind="primary" icon="edit" opens={{ dialog: "edit" }} needs="ALTER_CONFIGS">
        Edit settings
      </Action>
    </>
  );
  return (
    <Page
      title={name}
      parent={{ title: "Connectors", href: "#/connectors" }}
      badges={row && <State state={stateOf(row)} />}
      summary={row && `${capitalized(row.type)} · ${classOf(row)}`}
      actions={actions}
    >
      {act.error && <Failure error={act.error} />}
      <Await loaded={loaded}>
        {(worker) =>
          row ? (
            <Content row={row} />
          ) : worker.state === "running" ? (
            <Empty icon="connector" title="No such connector is running">
              A new one appears in a few seconds. Otherwise see the <a href="#/connectors">list of connectors</a>.
            </Empty>
          ) : (
            <NotRunning worker={worker} />
          )
        }
      </Await>
    </Page>
  );
}

function Figures({ row }: { row: ConnectorRow }) {
  const { data } = useApi("GET /connectors/{connector}/figures", { connector: row.name }, { refreshMs: REFRESH_MS });
  const silent = data?.silentBrokers.join(", ");
  const sink = row.type === "sink";
  return (
    <Stats>
      <Stat label="Records" value={optional(data?.recordsPerSecond, rate)} note={silent && `without node ${silent}`} />
      <Stat label="Lag" value={sink ? optional(data?.lag, count) : optional(data?.lagMs, duration)} />
      {sink && (
        <Stat
          label="Dead letters"
          value={optional(data?.deadLetters, count)}
          tone={data?.deadLetters ? "warning" : undefined}
        />
      )}
    </Stats>
  );
}

function SinkLinks({ row: { name, settings } }: { row: ConnectorRow }) {
  const group = settings["consumer.override.group.id"] ?? `connect-${name}`;
  const deadLetters = settings["errors.deadletterqueue.topic.name"];
  return (
    <div class="toolbar">
      <a class="button" href={link(["groups", group])}>
        Lag by partition
      </a>
      {deadLetters && (
        <a class="button" href={link(["topics", deadLetters])}>
          Read the dead letters
        </a>
      )}
    </div>
  );
}

function Content({ row }: { row: ConnectorRow }) {
  const { dialog } = useParams();
  const failures = [
    { who: "The connector", error: row.error },
    ...row.tasks.map(({ id, error }) => ({ who: `Task ${id}`, error })),
  ];
  return (
    <>
      <Figures row={row} />
      {row.type === "sink" && <SinkLinks row={row} />}
      {failures.map(
        ({ who, error }) =>
          error && (
            <Notice key={who} tone="danger">
              <b>{who} has failed.</b> Correct the cause or the settings, then restart it.
              <p>{causeOf(error)}</p>
              <details>
                <summary>Stack trace</summary>
                <pre class="code">{error}</pre>
              </details>
            </Notice>
          ),
      )}
      <Card title="Tasks">
        <Table
          label="Tasks"
          rows={row.tasks}
          rowKey={(task) => task.id}
          columns={TASK_COLUMNS}
          empty={<Empty title="No tasks">The connector is starting, or has found nothing to copy.</Empty>}
        />
      </Card>
      <Card title="Settings">
        <div class="padded mono">
          <Facts
            facts={Object.entries(row.settings).map(([name, value]) => [
              name,
              SECRET_NAME.test(name) && !value.startsWith("${") ? "••••••••" : value,
            ])}
          />
        </div>
      </Card>
      {dialog === "edit" && <EditConnector row={row} />}
      {dialog === "delete" && <DeleteConnector connector={row.name} />}
    </>
  );
}

function DeleteConnector({ connector }: { connector: string }) {
  const remove = async (confirm: string) => {
    await call("DELETE /connectors/{connector}", { connector, confirm });
    navigate("#/connectors");
    return `Deleted ${connector}.`;
  };
  return (
    <FormDialog title="Delete connector" action="Delete connector" confirm={connector} onSubmit={remove}>
      <p>
        This stops the connector and deletes its settings. A new connector with the same name resumes at its offsets.
      </p>
    </FormDialog>
  );
}
