import type { TableRow, TopicDetails, TopicTable } from "#api";
import { call } from "../../api/client";
import { useApi } from "../../api/load";
import { ago, bytes, count, NONE, until } from "../../format";
import { useParams } from "../../router";
import { Code, Facts, Stat, State, Stats } from "../../ui/content";
import { Action, CopyButton } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { TextField, useFields } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Empty, Notice } from "../../ui/states";
import { totalOf } from "../groups/lag";

export function IcebergTable({ topic }: { topic: TopicDetails }) {
  const loaded = useApi("GET /topics/{topic}/table", { topic: topic.name });
  const { dialog } = useParams();
  return (
    <Await loaded={loaded}>
      {(found) => (
        <>
          {found.problem && <Notice tone="warning">This broker can't write tables: {found.problem}</Notice>}
          {found.table ? (
            <Details topic={topic} found={found} table={found.table} />
          ) : (
            <Card>
              <Empty
                icon="topic"
                title="This topic has no Iceberg table"
                action={!found.problem && <Opener topic={topic} dialog="table" label="Create table" />}
              >
                A table has the topic's records as rows, for PyIceberg, Polars or Spark.
              </Empty>
            </Card>
          )}
          {dialog === "table" && <StartTable topic={topic.name} isNew={!found.table} />}
          {dialog === "stop-table" && <StopTable topic={topic.name} />}
        </>
      )}
    </Await>
  );
}

function Opener({ topic, dialog, label }: { topic: TopicDetails; dialog: string; label: string }) {
  return (
    <Action opens={{ dialog }} needs="ALTER_CONFIGS" permissions={topic.permissions}>
      {label}
    </Action>
  );
}

function Details({ topic, found, table }: { topic: TopicDetails; found: TopicTable; table: TableRow }) {
  const { state, reason, resumeToken, node, contents, warning } = table.status;
  const lag = totalOf(topic.activity.lags.filter((each) => each.group === found.group));
  const stopped = state === "STOPPED";
  return (
    <>
      {reason && (
        <Notice tone="danger">
          The table has a problem: {reason}
          {resumeToken && (
            <p>
              To accept that and continue, run <code>barnabas tables resume {topic.name}</code>.
            </p>
          )}
        </Notice>
      )}
      {warning && <Notice tone="warning">In this table, {warning}.</Notice>}
      {lag.lostRecords > 0 && !reason && (
        <Notice tone="danger">Retention has deleted records that the table lacks.</Notice>
      )}
      {lag.endangered && (
        <Notice tone="warning">
          Retention deletes records that the table lacks {lag.deletedAtMs ? until(lag.deletedAtMs) : "soon"}. Raise the
          topic's retention.
        </Notice>
      )}
      <Stats>
        <Stat label="Rows" value={count(contents.rows)} />
        <Stat label="Lag" value={table.lag < 0 ? NONE : count(table.lag)} />
        <Stat
          label="Errors"
          value={count(contents.errors)}
          note={contents.errors ? `in ${found.errorTable}` : ""}
          tone="warning"
        />
        <Stat label="Files" value={count(contents.files)} note={bytes(contents.bytes)} />
      </Stats>
      <Card
        title={table.name}
        actions={
          <Opener
            topic={topic}
            dialog={stopped ? "table" : "stop-table"}
            label={stopped ? "Continue writing" : "Stop writing"}
          />
        }
      >
        <div class="padded">
          <Facts
            facts={[
              ["State", <State key="state" state={state} />],
              ["Mode", contents.mode],
              ["Last commit", contents.committedMs < 0 ? null : ago(contents.committedMs)],
              ["Writer", node < 0 || stopped ? null : `Node ${node}`],
              ["Location", contents.location],
            ]}
          />
        </div>
      </Card>
      {Object.entries(found.readers).map(([name, line]) => (
        <Card key={name} title={name} actions={<CopyButton text={line} label={`Copy the line for ${name}`} />}>
          <Code text={line} />
        </Card>
      ))}
    </>
  );
}

function StartTable({ topic, isNew }: { topic: string; isNew: boolean }) {
  const [{ columns }, bind] = useFields({ columns: "" });
  const start = async () => {
    const settings: Record<string, string> = { "iceberg.enable": "true" };
    if (columns) settings["iceberg.json.columns"] = columns;
    await call("PATCH /topics/{topic}", { topic, settings });
    return `${topic} is now written to its table.`;
  };
  const title = isNew ? "Create table" : "Continue writing";
  return (
    <FormDialog title={title} action={title} onSubmit={start}>
      <p>The table {isNew ? "begins with the topic's first record" : "continues where it has stopped"}.</p>
      {isNew && (
        <TextField
          label="Columns"
          hint="Only for JSON without a schema, such as: page STRING, millis INT"
          {...bind("columns")}
        />
      )}
    </FormDialog>
  );
}

function StopTable({ topic }: { topic: string }) {
  const stop = async () => {
    await call("PATCH /topics/{topic}", { topic, settings: { "iceberg.enable": null } });
    return `${topic} is no longer written to its table.`;
  };
  return (
    <FormDialog title="Stop writing" action="Stop writing" onSubmit={stop}>
      <p>The table stays readable. It can continue later, while the topic still has the records that it lacks.</p>
    </FormDialog>
  );
}
