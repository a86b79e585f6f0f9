import { useState } from "preact/hooks";
import type { TableRow, TopicDetails, TopicTable } from "#api";
import { call } from "../../api/client";
import { useApi } from "../../api/load";
import { ago, bytes, count, NONE, plural, until } from "../../format";
import { useParams } from "../../router";
import { Code, Facts, Stat, State, Stats } from "../../ui/content";
import { Action, CopyButton } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { Card } from "../../ui/Page";
import { Await, Empty, Notice } from "../../ui/states";
import { totalOf } from "../groups/lag";
import { TableForm } from "./TableForm";
import { RejectedRecords, TableRows } from "./TableSamples";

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
                icon="table"
                title="This topic has no Iceberg table"
                action={!found.problem && <Opener topic={topic} dialog="table" label="Create table" />}
              >
                A table has the topic's records as rows, for query engines and data frames.
              </Empty>
            </Card>
          )}
          {dialog === "table" && <TableForm topic={topic.name} table={found.table} />}
          {dialog === "continue-table" && <ContinueTable topic={topic.name} />}
          {dialog === "cancel-rewrite" && found.table && <CancelRewrite topic={topic.name} table={found.table} />}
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
  const { state, reason, resumeToken, node, contents, warning, rewrite } = table.status;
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
              {!rewrite && " For a table that equals the topic, choose Edit table and write it again."}
            </p>
          )}
        </Notice>
      )}
      {rewrite && (
        <Notice action={<Opener topic={topic} dialog="cancel-rewrite" label="Cancel rewrite" />}>
          The table is being written again, and the new one has {plural(rewrite.rows, "row")}. Readers see the old table
          until the new one has caught up.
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
          <>
            <Opener topic={topic} dialog="table" label="Edit table" />
            <Opener
              topic={topic}
              dialog={stopped ? "continue-table" : "stop-table"}
              label={stopped ? "Continue writing" : "Stop writing"}
            />
          </>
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
              ["Unused folders", table.abandonedFolders.join(", ") || null],
            ]}
          />
        </div>
      </Card>
      {contents.location && topic.permissions.includes("READ") && (
        <>
          {contents.errors > 0 && <RejectedRecords topic={topic.name} contents={contents} />}
          <TableRows topic={topic.name} contents={contents} />
        </>
      )}
      {Object.entries(found.readers).map(([name, line]) => (
        <Card key={name} title={name} actions={<CopyButton text={line} label={`Copy the line for ${name}`} />}>
          <Code text={line} />
        </Card>
      ))}
    </>
  );
}

function ContinueTable({ topic }: { topic: string }) {
  const start = async () => {
    await call("PATCH /topics/{topic}", { topic, settings: { "iceberg.enable": "true" } });
    return `${topic} is now written to its table.`;
  };
  return (
    <FormDialog title="Continue writing" action="Continue writing" onSubmit={start}>
      <p>The table continues where it has stopped.</p>
    </FormDialog>
  );
}

const CANCEL_POLL_MS = 500;
const CANCEL_POLLS_MAX = 60;

/** The writer completes a rewrite that it has sealed, so only its next report tells which table readers see. */
function CancelRewrite({ topic, table }: { topic: string; table: TableRow }) {
  const [folder] = useState(table.status.contents.location);
  const cancel = async () => {
    await call("PATCH /topics/{topic}", { topic, settings: { "iceberg.rewrite": null } });
    for (let polls = 0; polls < CANCEL_POLLS_MAX; polls++) {
      const { table: now } = await call("GET /topics/{topic}/table", { topic });
      if (now && (now.status.contents.location !== folder || now.abandonedFolders.includes(folder))) {
        throw new Error("It is too late to cancel: the new table has replaced the old one.");
      }
      if (now && !now.status.rewrite && ["RUNNING", "BLOCKED"].includes(now.status.state)) {
        return "The old table continues.";
      }
      await new Promise((resolve) => setTimeout(resolve, CANCEL_POLL_MS));
    }
    throw new Error("The writer has not confirmed the cancellation yet. The new table may still replace the old one.");
  };
  return (
    <FormDialog title="Cancel rewrite" action="Keep the old table" onSubmit={cancel}>
      <p>The old table continues with the current columns. This page then lists the unused folders of the new table.</p>
    </FormDialog>
  );
}

function StopTable({ topic }: { topic: string }) {
  const stop = async (_confirm: string, force: boolean) => {
    await call("PATCH /topics/{topic}", { topic, settings: { "iceberg.enable": null }, force });
    return `${topic} is no longer written to its table.`;
  };
  return (
    <FormDialog title="Stop writing" action="Stop writing" onSubmit={stop}>
      <p>The table stays readable. It can continue later, while the topic still has the records that it lacks.</p>
    </FormDialog>
  );
}
