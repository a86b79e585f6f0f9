import type { MoveRow } from "#api";
import { useApi } from "../api/load";
import { bytes, percent, plural, sum } from "../format";
import { Meter, TopicLink } from "../ui/content";
import { Card, Page } from "../ui/Page";
import { Await, Empty } from "../ui/states";
import { type Column, Table } from "../ui/Table";

const REFRESH_MS = 2_000;

const copied = (move: MoveRow) => (move.bytes > 0 ? Math.max(0, 1 - move.remainingBytes / move.bytes) : 0);

const COLUMNS: Column<MoveRow>[] = [
  { title: "Topic", kind: "main", sort: (move) => move.topic, cell: (move) => <TopicLink name={move.topic} /> },
  { title: "Partition", kind: "number", cell: (move) => move.partition },
  { title: "From nodes", minor: true, cell: (move) => move.from.join(", ") },
  { title: "To nodes", cell: (move) => move.to.join(", ") },
  {
    title: "Remaining",
    kind: "number",
    minor: true,
    sort: (move) => move.remainingBytes,
    cell: (move) => bytes(move.remainingBytes),
  },
  {
    title: "Copied",
    kind: "number",
    sort: copied,
    cell: (move) => <Meter share={copied(move)}>{percent(copied(move))}</Meter>,
  },
];

export function Moves() {
  const loaded = useApi("GET /moves", {}, { refreshMs: REFRESH_MS });
  const moves = loaded.data?.moves ?? [];
  const summary =
    moves.length > 0
      ? `${plural(moves.length, "partition")} moving · ${bytes(sum(moves, (move) => move.remainingBytes))} to copy`
      : "Reassignments of partitions to other nodes";
  const empty = (
    <Empty icon="move" title="No partition is moving">
      To give a new node its share of the partitions, run <code>./barnabas cluster fill NODE</code>. Moves then show
      their progress here.
    </Empty>
  );
  return (
    <Page title="Moves" summary={summary}>
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Moves"
              rows={moves}
              rowKey={(move) => `${move.topic} ${move.partition}`}
              columns={COLUMNS}
              sortedBy="Topic"
              empty={empty}
            />
          </Card>
        )}
      </Await>
    </Page>
  );
}
