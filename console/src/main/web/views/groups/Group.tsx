import type { GroupDetails, Member, PartitionLag, Rebalance, Uncommitted } from "#api";
import { hasStatus } from "../../api/client";
import { useApi } from "../../api/load";
import { ago, capitalized, compact, count, NONE, plural, seconds, timeLeft, timestamp } from "../../format";
import { link, useParams } from "../../router";
import { Chart, PeriodSwitch, SECOND_STEPS, useMinutes } from "../../ui/Chart";
import { Stat, State, Stats, TopicLink } from "../../ui/content";
import { Action } from "../../ui/controls";
import { Card, Page } from "../../ui/Page";
import { Await, Empty, Notice, SilentBrokers } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { Queue } from "../queues/Queue";
import { DeleteGroup, ResetOffsets } from "./dialogs";
import { type Lag, lagColumns, lagText, totalOf } from "./lag";

const REBALANCES_MAX = 100;

export function Group({ id }: { id: string }) {
  const loaded = useApi("GET /groups/{group}", { group: id, minutes: useMinutes() }, { keep: true });
  const group = loaded.data;
  // Lists of groups include share groups.
  const queues = useApi("GET /queues", {}, { enabled: hasStatus(loaded.error, 404), refreshMs: 0 });
  if (queues.data?.queues.some((queue) => queue.id === id)) return <Queue id={id} />;
  const actions = group && (
    <>
      <Action opens={{ dialog: "reset" }} needs="READ" permissions={group.permissions}>
        Reset offsets
      </Action>
      <Action opens={{ dialog: "delete" }} needs="DELETE" permissions={group.permissions}>
        Delete
      </Action>
    </>
  );
  const summary =
    group &&
    [plural(group.members.length, "member"), group.assignor && `${group.assignor} assignor`]
      .filter(Boolean)
      .join(" · ");
  return (
    <Page
      title={id}
      parent={{ title: "Groups", href: "#/groups" }}
      badges={group && <State state={group.state} />}
      summary={summary}
      actions={actions}
    >
      {hasStatus(loaded.error, 404) ? (
        <Empty icon="group" title="There is no such group">
          It may have been deleted, or its offsets have expired. See the <a href="#/groups">list of groups</a>.
        </Empty>
      ) : (
        <Await loaded={loaded}>{(group) => <Content group={group} />}</Await>
      )}
    </Page>
  );
}

function Content({ group }: { group: GroupDetails }) {
  const { dialog } = useParams();
  const { lags, history, incomplete, silentBrokers } = group.activity;
  const total = { ...totalOf(lags), incomplete: incomplete || group.uncommitted.some(({ end }) => end !== 0) };
  const retentionMs = /^retention\.ms=(\d+)$/.exec(total.reason ?? "")?.[1];
  const retention = retentionMs ? Number(retentionMs) / 1000 : undefined;
  return (
    <>
      <Danger total={total} />
      {total.beyondEnd && (
        <Notice tone="warning">
          <b>A committed offset is beyond the end of its partition.</b> A consumer skips records or reads them again, as
          its auto.offset.reset says. Reset the group's offsets.
        </Notice>
      )}
      <SilentBrokers ids={silentBrokers} />
      {incomplete && (
        <Notice tone="warning">
          The lag of some partitions is unknown. You lack DESCRIBE on their topic, their leader does not answer, or the
          group's coordinator has more than 20,000 offsets.
        </Notice>
      )}
      <Stats>
        <Stat label="Lag" value={lagText(total, count(total.lagRecords))} note="unread records" />
        <Stat label="Behind" value={lagText(total, seconds(total.lagSeconds))} note="age of the oldest unread record" />
        <Stat
          label="Retention left"
          value={total.deletedAtMs == null ? NONE : timeLeft(total.deletedAtMs)}
          note={
            total.deletedAtMs == null
              ? "no unread record is due to be deleted"
              : `until ${total.reason || "retention"} deletes that record`
          }
        />
      </Stats>
      <div class="toolbar">
        <h2 class="grow">Lag over time</h2>
        <PeriodSwitch />
      </div>
      <div class="columns">
        <Chart
          title="In records"
          samples={history}
          format={compact}
          series={[{ label: "Unread", value: (sample) => sample.lagRecords }]}
        />
        <Chart
          title="In time"
          samples={history}
          format={seconds}
          steps={SECOND_STEPS}
          limit={retention ? { label: `Retention: ${seconds(retention)}`, value: retention } : undefined}
          series={[{ label: "Behind", value: (sample) => sample.lagSeconds }]}
        />
      </div>
      <Card title="Partitions">
        <Table
          label="Partitions"
          rows={lags}
          rowKey={(lag) => `${lag.topic} ${lag.partition}`}
          columns={partitionColumns(group)}
          empty={<Empty title="No committed offsets">Lag appears once a member commits an offset.</Empty>}
        />
      </Card>
      {group.uncommitted.length > 0 && (
        <Card title="Without an offset" note="not in the lag; auto.offset.reset decides where the group begins">
          <Table
            label="Without an offset"
            rows={group.uncommitted}
            rowKey={({ topic, partition }) => `${topic} ${partition}`}
            columns={UNCOMMITTED_COLUMNS}
          />
        </Card>
      )}
      <Card title="Members">
        <Table
          label="Members"
          rows={group.members}
          rowKey={(member) => member.id}
          columns={MEMBER_COLUMNS}
          empty={
            <Empty title="No members">Start a consumer with this group id to read on from the committed offsets.</Empty>
          }
        />
      </Card>
      <Card title="Rebalances" note="newest first">
        <Table
          label="Rebalances"
          rows={group.rebalances.slice(-REBALANCES_MAX).reverse()}
          rowKey={(rebalance) => `${rebalance.epoch} ${rebalance.atMs}`}
          columns={REBALANCE_COLUMNS}
          empty={
            <Empty title="No rebalances to show">
              The group's coordinator has seen none, or you lack DESCRIBE on the cluster.
            </Empty>
          }
        />
      </Card>
      {dialog === "reset" && <ResetOffsets group={group} />}
      {dialog === "delete" && <DeleteGroup group={group} />}
    </>
  );
}

function Danger({ total }: { total: Lag }) {
  const advice = "Add consumers or make them faster, or raise the topic's retention.";
  if (total.lostRecords > 0) {
    return (
      <Notice tone="danger">
        <b>Retention has deleted records that this group had not read.</b> {advice}
      </Notice>
    );
  }
  return total.endangered ? (
    <Notice tone="warning">
      <b>Retention will soon delete records that this group has not read.</b> {advice}
    </Notice>
  ) : null;
}

function partitionColumns({ members }: GroupDetails): Column<PartitionLag>[] {
  const owners = new Map(
    members.flatMap((member) => member.partitions.map(({ topic, partition }) => [`${topic} ${partition}`, member])),
  );
  return [
    { title: "Topic", kind: "main", cell: (lag) => <TopicLink name={lag.topic} /> },
    { title: "Partition", kind: "number", cell: (lag) => lag.partition },
    {
      title: "Client",
      minor: true,
      cell: (lag) => (
        <span class="record-key muted">{owners.get(`${lag.topic} ${lag.partition}`)?.clientId ?? NONE}</span>
      ),
    },
    {
      title: "Committed",
      kind: "number",
      minor: true,
      cell: ({ topic, partition, committed }) => (
        <a
          title="Show the records from here on"
          href={link(["topics", topic], { order: "OLDEST", partition, offset: committed })}
        >
          {count(committed)}
        </a>
      ),
    },
    { title: "End", kind: "number", minor: true, cell: (lag) => count(lag.end) },
    ...lagColumns(),
  ];
}

const UNCOMMITTED_COLUMNS: Column<Uncommitted>[] = [
  { title: "Topic", kind: "main", cell: ({ topic }) => <TopicLink name={topic} /> },
  { title: "Partition", kind: "number", cell: ({ partition }) => partition },
  { title: "End", kind: "number", cell: ({ end }) => (end == null ? NONE : count(end)) },
];

const MEMBER_COLUMNS: Column<Member>[] = [
  {
    title: "Client",
    cell: (member) => (
      <>
        <b>{member.clientId}</b>
        <p class="hint mono minor">{member.instanceId ?? member.id}</p>
      </>
    ),
  },
  { title: "Host", minor: true, cell: (member) => member.host },
  {
    title: "Assigned partitions",
    kind: "text",
    cell: ({ partitions }) =>
      [...Map.groupBy(partitions, (one) => one.topic)]
        .map(([topic, own]) => `${topic} ${own.map((one) => one.partition).join(", ")}`)
        .join(" · ") || NONE,
  },
];

const REBALANCE_COLUMNS: Column<Rebalance>[] = [
  { title: "When", cell: ({ atMs }) => <span title={timestamp(atMs)}>{ago(atMs)}</span> },
  { title: "Reason", kind: "text", cell: (rebalance) => capitalized(rebalance.reason) },
  { title: "Members", kind: "number", minor: true, cell: (rebalance) => count(rebalance.members) },
  { title: "Epoch", kind: "number", minor: true, cell: (rebalance) => rebalance.epoch },
];
