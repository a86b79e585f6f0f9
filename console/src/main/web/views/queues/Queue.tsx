import type { QueuePartitionCounts, QueueReport, QueueSettings, WaitingRecord, Worker } from "#api";
import { hasStatus } from "../../api/client";
import { useApi } from "../../api/load";
import { ago, capitalized, count, duration, NONE, optional, plural, timestamp, until } from "../../format";
import { link } from "../../router";
import { Advice, Stat, Stats, TopicLink } from "../../ui/content";
import { Card, Page, Tabs } from "../../ui/Page";
import { Await, Empty } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { GroupSettings } from "../Settings";
import { DeadLetters, RecordLink } from "./DeadLetters";
import { available, countColumns, QueueState } from "./Queues";

export function Queue({ id, tab = "records" }: { id: string; tab?: string }) {
  const loaded = useApi("GET /queues/{group}", { group: id });
  const queue = loaded.data;
  const tabs = [
    { id: "records", title: "Records", href: link(["queues", id]) },
    { id: "dead-letters", title: "Dead letters", href: link(["queues", id, "dead-letters"]) },
    { id: "settings", title: "Settings", href: link(["queues", id, "settings"]) },
  ];
  return (
    <Page
      title={id}
      parent={{ title: "Queues", href: "#/queues" }}
      badges={queue && <QueueState state={queue.state} />}
      summary={queue?.settings && summary(queue.settings)}
    >
      {hasStatus(loaded.error, 404) ? (
        <Empty icon="queue" title="There is no such queue">
          See the <a href="#/queues">list of queues</a>.
        </Empty>
      ) : (
        <>
          <Tabs current={tab} tabs={tabs} />
          <Await loaded={loaded}>
            {(queue) =>
              tab === "settings" ? (
                <GroupSettings group={id} />
              ) : tab === "dead-letters" ? (
                <DeadLetters queue={queue} />
              ) : (
                <Content queue={queue} />
              )
            }
          </Await>
        </>
      )}
    </Page>
  );
}

const summary = ({ attempts, backoff, lockMs, orderedByKey }: QueueSettings) =>
  [
    plural(attempts, "attempt"),
    backoff && `backoff ${backoff}`,
    `locks of ${duration(lockMs)}`,
    orderedByKey && "in order per key",
  ]
    .filter(Boolean)
    .join(" · ");

function Content({ queue }: { queue: QueueReport }) {
  const { total } = queue;
  return (
    <>
      <Advice items={queue.advice} />
      <Stats>
        <Stat label="Available" value={available(total)} note={`${count(total.acceptedTotal)} accepted so far`} />
        <Stat label="Acquired" value={count(total.acquired)} note="held by workers" />
        <Stat
          label="Delayed"
          value={count(total.delayed)}
          note={
            total.nextDueMs == null ? "for a retry or a scheduled time" : `the next is due ${until(total.nextDueMs)}`
          }
        />
        <Stat label="Given up" value={count(total.archivedTotal)} note={plural(total.failedTotal, "failed attempt")} />
      </Stats>
      <Card title="Workers">
        <Table
          label="Workers"
          rows={queue.workers}
          rowKey={(worker) => worker.id}
          columns={WORKER_COLUMNS}
          empty={<Empty title="No workers">Start a share consumer with this group id.</Empty>}
        />
      </Card>
      <Card title="Failed and scheduled records" note="the first 100">
        <Table
          label="Failed and scheduled records"
          rows={queue.records}
          rowKey={(record) => `${record.topic} ${record.partition} ${record.offset}`}
          columns={RECORD_COLUMNS}
          empty={<Empty title="None">No record waits for a retry or a scheduled time.</Empty>}
        />
      </Card>
      <Card title="Partitions">
        <Table
          label="Partitions"
          rows={queue.partitions}
          rowKey={(one) => `${one.topic} ${one.partition}`}
          columns={PARTITION_COLUMNS}
          empty={<Empty title="No partitions">They appear when a worker fetches from them.</Empty>}
        />
      </Card>
    </>
  );
}

const WORKER_COLUMNS: Column<Worker>[] = [
  {
    title: "Client",
    cell: (worker) => (
      <>
        <b>{worker.clientId}</b>
        <p class="hint mono minor">{worker.id}</p>
      </>
    ),
  },
  { title: "Host", minor: true, cell: (worker) => worker.host ?? "has left" },
  { title: "Records", kind: "number", cell: (worker) => count(worker.records) },
  { title: "Oldest", minor: true, cell: (worker) => worker.oldest ?? NONE },
  { title: "Acquired", kind: "number", cell: (worker) => optional(worker.sinceMs, ago) },
];

const RECORD_COLUMNS: Column<WaitingRecord>[] = [
  { title: "Record", kind: "main", cell: (record) => <RecordLink {...record} /> },
  { title: "State", cell: (record) => capitalized(record.state) },
  { title: "Attempts", kind: "number", minor: true, cell: (record) => record.attempts },
  { title: "Last failure", minor: true, cell: (record) => optional(record.lastFailure, capitalized) },
  {
    title: "Due",
    kind: "number",
    cell: ({ dueMs }) => <span title={optional(dueMs, timestamp)}>{optional(dueMs, until)}</span>,
  },
];

const PARTITION_COLUMNS: Column<QueuePartitionCounts>[] = [
  { title: "Topic", kind: "main", cell: (one) => <TopicLink name={one.topic} /> },
  { title: "Partition", kind: "number", cell: (one) => one.partition },
  ...countColumns<QueuePartitionCounts>(),
];
