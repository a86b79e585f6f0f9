// Lag, and how it compares with retention, for the tables of groups and of partitions.
import type { PartitionLag } from "#api";
import { count, max, NONE, seconds, sum, timeLeft } from "../../format";
import { Badge } from "../../ui/content";
import type { Column } from "../../ui/Table";

export type Lag = Pick<PartitionLag, "lagRecords" | "lagSeconds" | "deletedAtMs" | "endangered" | "lostRecords"> & {
  beyondEnd: boolean;
  reason?: string;
  incomplete?: boolean;
};

export function totalOf(lags: PartitionLag[]): Lag {
  const [first] = lags
    .filter((lag) => lag.deletedAtMs != null)
    .sort((a, b) => Number(a.deletedAtMs) - Number(b.deletedAtMs));
  return {
    lagRecords: sum(lags, (lag) => lag.lagRecords),
    lagSeconds: max(lags, (lag) => lag.lagSeconds),
    lostRecords: sum(lags, (lag) => lag.lostRecords),
    endangered: lags.some((lag) => lag.endangered),
    beyondEnd: lags.some((lag) => lag.beyondEnd),
    deletedAtMs: first?.deletedAtMs,
    reason: first?.reason,
  };
}

/** A lag is a lower bound if that of some partitions could not be measured, is hidden, or has no valid offset. */
export function lagText(lag: Lag, text: string): string {
  if (!lag.incomplete && !lag.beyondEnd) return text;
  return lag.lagRecords ? `≥ ${text}` : "Unknown";
}

export function lagColumns(): Column<Lag>[] {
  return [
    {
      title: "Lag",
      kind: "number",
      sort: (lag) => lag.lagRecords,
      cell: (lag) => <Unread lag={lag} />,
    },
    {
      title: "Behind",
      kind: "number",
      sort: (lag) => lag.lagSeconds,
      cell: (lag) => <span class={lag.lagRecords ? "" : "faint"}>{lagText(lag, seconds(lag.lagSeconds))}</span>,
    },
    {
      title: "Retention left",
      kind: "number",
      minor: true,
      sort: (lag) => (lag.lostRecords > 0 ? lag.lostRecords : -(lag.deletedAtMs ?? Number.MAX_SAFE_INTEGER)),
      cell: (lag) => <Loss lag={lag} />,
    },
  ];
}

function Unread({ lag }: { lag: Lag }) {
  const text = lagText(lag, count(lag.lagRecords));
  if (!lag.beyondEnd) return <span class={lag.lagRecords ? "" : "faint"}>{text}</span>;
  return (
    <>
      <Badge tone="warning">Beyond the end</Badge> {lag.lagRecords > 0 && text}
    </>
  );
}

/** When retention deletes a record that the group has not read. */
function Loss({ lag }: { lag: Lag }) {
  if (lag.lostRecords > 0) return <Badge tone="danger">{count(lag.lostRecords)} lost</Badge>;
  if (lag.deletedAtMs == null) return <span class="faint">{NONE}</span>;
  const time = timeLeft(lag.deletedAtMs);
  return (
    <span class="muted" title={`Until ${lag.reason || "retention"} deletes the oldest unread record`}>
      {lag.endangered ? (
        <Badge tone="warning" icon="warning">
          {time}
        </Badge>
      ) : (
        time
      )}
    </span>
  );
}
