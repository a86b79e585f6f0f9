import type { QueueCounts, QueueSummary } from "#api";
import { useApi } from "../../api/load";
import { count, optional, plural } from "../../format";
import { link, useParams } from "../../router";
import { State } from "../../ui/content";
import { FilterInput, useFilter } from "../../ui/controls";
import { Card, Page } from "../../ui/Page";
import { Await, Empty, NoMatch } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";

export const available = (counts: QueueCounts) => `${counts.incomplete ? "≥ " : ""}${count(counts.available)}`;

export function countColumns<T extends { counts?: QueueCounts | null }>(): Column<T>[] {
  const column = (title: string, field: "acquired" | "delayed" | "blocked" | "archivedTotal"): Column<T> => ({
    title,
    kind: "number",
    minor: true,
    sort: (row) => row.counts?.[field] ?? -1,
    cell: (row) => optional(row.counts?.[field], count),
  });
  return [
    {
      title: "Available",
      kind: "number",
      sort: (row) => row.counts?.available ?? -1,
      cell: (row) => optional(row.counts, available),
    },
    column("Acquired", "acquired"),
    column("Delayed", "delayed"),
    column("Blocked", "blocked"),
    column("Given up", "archivedTotal"),
  ];
}

const COLUMNS: Column<QueueSummary>[] = [
  {
    title: "Queue",
    kind: "main",
    sort: (queue) => queue.id,
    cell: ({ id }) => <a href={link(["queues", id])}>{id}</a>,
  },
  { title: "State", minor: true, sort: (queue) => queue.state, cell: (queue) => <QueueState state={queue.state} /> },
  { title: "Topics", minor: true, cell: ({ topics }) => <span class="record-key muted">{topics.join(", ")}</span> },
  ...countColumns<QueueSummary>(),
];

/** Kafka calls a group without members empty, also while its records wait. */
export const QueueState = ({ state }: { state: string }) => <State state={state === "Empty" ? "NoWorkers" : state} />;

export function Queues() {
  const loaded = useApi("GET /queues", {});
  const { filter } = useParams();
  const matches = useFilter();
  const shown = loaded.data?.queues.filter((queue) => matches(queue.id) || queue.topics.some(matches));
  const none = (
    <Empty icon="queue" title="No queues yet">
      A queue appears when a share consumer subscribes to a topic.
    </Empty>
  );
  return (
    <Page title="Queues" summary={shown && plural(shown.length, "queue")}>
      <div class="toolbar">
        <FilterInput label="Filter by queue or topic" />
      </div>
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Queues"
              rows={shown ?? []}
              rowKey={(queue) => queue.id}
              columns={COLUMNS}
              sortedBy="Queue"
              linked
              empty={filter ? <NoMatch noun="queue" /> : none}
            />
          </Card>
        )}
      </Await>
    </Page>
  );
}
