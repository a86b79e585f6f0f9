import type { Overview as Cluster, DiskActivity, NodeRow, ProblemEntry, StandbyStatus } from "#api";
import { useApi } from "../api/load";
import {
  ago,
  byteRate,
  bytes,
  capitalized,
  count,
  duration,
  NONE,
  optional,
  percent,
  plural,
  rate,
  timestamp,
  until,
} from "../format";
import { BYTE_STEPS, Chart, PeriodSwitch, useMinutes } from "../ui/Chart";
import { Advice, Badge, Meter, Prose, Stat, State, Stats } from "../ui/content";
import { Icon } from "../ui/Icon";
import { Card, Page } from "../ui/Page";
import { Await, Empty } from "../ui/states";
import { type Column, Table } from "../ui/Table";
import { LaggingGroups } from "./groups/Groups";

/** The most severe problems come first. The rest is folded, to keep the charts in view. */
const PROBLEMS_SHOWN = 3;
const DISK_SOON_FULL_MS = 24 * 3_600_000;
const DISK_NEARLY_FULL = 0.9;

const HEALTH = {
  HEALTHY: { tone: "good", title: "All is well" },
  DEGRADED: { tone: "warning", title: "The cluster needs attention" },
  UNAVAILABLE: { tone: "danger", title: "The cluster is not fully available" },
};

export function Overview() {
  const loaded = useApi("GET /overview", { minutes: useMinutes() }, { keep: true });
  return (
    <Page title="Overview" actions={<PeriodSwitch />}>
      <Await loaded={loaded}>
        {(cluster) => (
          <>
            {!loaded.error && <Health cluster={cluster} />}
            <Figures cluster={cluster} />
            <div class="columns">
              <Chart
                title="Traffic"
                samples={cluster.history}
                format={byteRate}
                steps={BYTE_STEPS}
                series={[
                  { label: "In", value: (sample) => sample.bytesIn },
                  { label: "Out", value: (sample) => sample.bytesOut },
                ]}
              />
              <Chart
                title="Produce latency"
                samples={cluster.history}
                format={duration}
                series={[
                  { label: "p50", value: (sample) => sample.produceP50Ms },
                  { label: "p99", value: (sample) => sample.produceP99Ms },
                ]}
              />
            </div>
            <Nodes cluster={cluster} />
            <Card title="Groups that lag most" actions={<a href="#/groups">All groups</a>}>
              <LaggingGroups groups={cluster.laggingGroups} />
            </Card>
            <Disks nodes={cluster.nodes} />
          </>
        )}
      </Await>
    </Page>
  );
}

function Health({ cluster }: { cluster: Cluster }) {
  const { nodes, partitions, problems } = cluster;
  const { title } = HEALTH[cluster.health];
  const tone = problems.some((each) => each.severity === "critical") ? "danger" : HEALTH[cluster.health].tone;
  const faults = [
    partitions.offline > 0 && `${plural(partitions.offline, "partition")} offline`,
    partitions.underMinIsr > 0 && `${count(partitions.underMinIsr)} with too few replicas in sync`,
    partitions.underReplicated > 0 && `${count(partitions.underReplicated)} under-replicated`,
    cluster.controllerId == null && "no controller",
  ].filter(Boolean);
  return (
    <section class={`card health ${tone}`}>
      <span class="health-icon">
        <Icon name={tone === "good" ? "check" : "warning"} />
      </span>
      <div>
        <div class="health-title" role="status">
          <h2>{title}</h2>
          <span class="muted">
            {nodes.filter((node) => node.state === "UP").length} of {plural(nodes.length, "node")} up ·{" "}
            {faults.join(" · ") || "all replicas in sync"}
          </span>
          {partitions.moving > 0 && <a href="#/moves">{plural(partitions.moving, "partition")} moving</a>}
        </div>
        {cluster.standby && <Standby status={cluster.standby} />}
        <Problems problems={problems.slice(0, PROBLEMS_SHOWN)} />
        {problems.length > PROBLEMS_SHOWN && (
          <details>
            <summary>{plural(problems.length - PROBLEMS_SHOWN, "more problem")}</summary>
            <Problems problems={problems.slice(PROBLEMS_SHOWN)} />
          </details>
        )}
        {cluster.hints.length > 0 && (
          <details open>
            <summary>{plural(cluster.hints.length, "suggestion")}</summary>
            <Advice items={cluster.hints} />
          </details>
        )}
      </div>
    </section>
  );
}

function Standby({ status: { role, source, knowsPoint, pointTimeMs, pointAgeMs } }: { status: StandbyStatus }) {
  const withoutPoint = knowsPoint ? "It has no point yet." : "Its last point is unknown.";
  const point = pointAgeMs == null ? withoutPoint : `Its last point is ${duration(pointAgeMs)} old.`;
  return (
    <div class="problem-title">
      <Badge>{capitalized(role)}</Badge>
      <span title={pointTimeMs == null ? undefined : timestamp(pointTimeMs)}>
        {role === "standby"
          ? `This cluster is a copy of ${source}, and refuses producers. ${point}`
          : "This cluster is changing its role, and refuses producers."}
      </span>
    </div>
  );
}

function Problems({ problems }: { problems: ProblemEntry[] }) {
  if (problems.length === 0) return null;
  return (
    <ul class="problems" aria-label="Problems">
      {problems.map(({ kind, subject, severity, what, cause, remedy, sinceMs }) => (
        <li key={`${kind} ${subject}`}>
          <div class="problem-title">
            <Badge tone={severity === "critical" ? "danger" : "warning"}>{capitalized(severity)}</Badge>
            <b>{what}</b>
            {sinceMs != null && (
              <span class="muted" title={timestamp(sinceMs)}>
                began {ago(sinceMs)}
              </span>
            )}
          </div>
          <dl>
            {cause && (
              <>
                <dt>Cause</dt>
                <dd>{cause}</dd>
              </>
            )}
            {remedy && (
              <>
                <dt>Fix</dt>
                <dd>
                  <Prose text={remedy} />
                </dd>
              </>
            )}
          </dl>
        </li>
      ))}
    </ul>
  );
}

function Figures({ cluster }: { cluster: Cluster }) {
  const now = cluster.history.at(-1);
  return (
    <Stats>
      <Stat label="Records in" value={optional(now?.recordsIn, rate)} />
      <Stat label="Bytes in" value={optional(now?.bytesIn, byteRate)} />
      <Stat label="Bytes out" value={optional(now?.bytesOut, byteRate)} />
      <Stat label="Topics" value={count(cluster.topics)} />
      <Stat label="Partitions" value={count(cluster.partitions.total - cluster.partitions.internal)} />
      <Stat label="Groups" value={count(cluster.groups)} />
    </Stats>
  );
}

export function Nodes({ cluster }: { cluster: Cluster }) {
  return (
    <Card title="Nodes">
      <Table label="Nodes" rows={cluster.nodes} rowKey={(node) => node.id} columns={nodeColumns(cluster)} />
    </Card>
  );
}

function nodeColumns(cluster: Cluster): Column<NodeRow>[] {
  return [
    {
      title: "Node",
      kind: "main",
      cell: (node) => (
        <span class="row">
          {node.activity ? (
            <a href={`#/brokers/${node.id}`}>
              <b>Node {node.id}</b>
            </a>
          ) : (
            <b>Node {node.id}</b>
          )}
          <span class="mono muted truncate minor">{node.address}</span>
          {node.rack && <Badge>{node.rack}</Badge>}
        </span>
      ),
    },
    { title: "State", cell: (node) => <State state={node.state} /> },
    {
      title: "Quorum",
      minor: true,
      cell: (node) =>
        node.id === cluster.controllerId ? (
          "Controller"
        ) : (
          <span class="muted">{node.voter ? "Voter" : "Observer"}</span>
        ),
    },
    { title: "Leads", kind: "number", minor: true, cell: (node) => count(node.leaders) },
    {
      title: "In sync",
      kind: "number",
      cell: (node) => (
        <span class={node.inSync < node.replicas ? "warning" : ""}>
          {count(node.inSync)} of {count(node.replicas)}
        </span>
      ),
    },
    { title: "Connections", kind: "number", minor: true, cell: (node) => optional(node.activity?.connections, count) },
    { title: "In", kind: "number", minor: true, cell: (node) => optional(node.activity?.bytesIn, byteRate) },
    { title: "Out", kind: "number", minor: true, cell: (node) => optional(node.activity?.bytesOut, byteRate) },
  ];
}

type Disk = DiskActivity & { nodeId: number };

export const DISK_COLUMNS: Column<Disk>[] = [
  {
    title: "Folder",
    kind: "main",
    cell: (disk) => (
      <span class="row">
        <b>Node {disk.nodeId}</b>
        <span class="mono muted truncate minor" title={disk.path}>
          {disk.path}
        </span>
      </span>
    ),
  },
  {
    title: "Used",
    kind: "number",
    cell: (disk) => {
      if (disk.offline) return <State state="offline" />;
      const used = 1 - disk.usableBytes / disk.totalBytes;
      return (
        <Meter share={used} tone={used > DISK_NEARLY_FULL ? "warning" : "accent"}>
          {percent(used || 0)}
        </Meter>
      );
    },
  },
  {
    title: "Load",
    kind: "number",
    cell: ({ device }) => {
      if (device == null) return <span class="muted">Unknown</span>;
      const saturated = device.limit !== "none";
      const detail = `${byteRate(device.bytes)}, ${count(device.operations)} operations/s`;
      return (
        <span class={saturated ? "warning" : ""} title={detail}>
          {saturated ? `At ${device.limit} limit` : byteRate(device.bytes)}
        </span>
      );
    },
  },
  { title: "Free", kind: "number", minor: true, cell: (disk) => bytes(disk.usableBytes) },
  {
    title: "Full",
    kind: "number",
    cell: ({ fullAtMs, offline }) =>
      fullAtMs == null ? (
        <span class="muted">{offline ? NONE : "Not growing"}</span>
      ) : (
        <span class={fullAtMs - Date.now() < DISK_SOON_FULL_MS ? "warning" : ""}>{until(fullAtMs)}</span>
      ),
  },
];

function Disks({ nodes }: { nodes: NodeRow[] }) {
  const disks = nodes.flatMap((node) => (node.activity?.disks ?? []).map((disk) => ({ ...disk, nodeId: node.id })));
  return (
    <Card title="Disks">
      <Table
        label="Disks"
        rows={disks}
        rowKey={(disk) => `${disk.nodeId} ${disk.path}`}
        columns={DISK_COLUMNS}
        empty={<Empty title="No broker has reported its disks">They appear a few seconds after a broker starts.</Empty>}
      />
    </Card>
  );
}
