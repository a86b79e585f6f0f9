import type { PartitionLag } from "#api";
import { count } from "../../format";
import { GroupLink } from "../../ui/content";
import { Card } from "../../ui/Page";
import { Empty } from "../../ui/states";
import { Table } from "../../ui/Table";
import { lagColumns, totalOf } from "../groups/lag";

/** The groups that have offsets in a topic. */
export function Consumers({ lags }: { lags: PartitionLag[] }) {
  const rows = [...Map.groupBy(lags, (lag) => lag.group)].map(([id, own]) => ({
    id,
    partitions: own.length,
    ...totalOf(own),
  }));
  return (
    <Card>
      <Table
        label="Consumers"
        rows={rows}
        rowKey={(row) => row.id}
        sortedBy="Lag"
        linked
        columns={[
          { title: "Group", kind: "main", sort: (row) => row.id, cell: (row) => <GroupLink id={row.id} /> },
          { title: "Partitions", kind: "number", minor: true, cell: (row) => count(row.partitions) },
          ...lagColumns(),
        ]}
        empty={
          <Empty icon="group" title="No group reads this topic">
            A group appears here once it has committed an offset.
          </Empty>
        }
      />
    </Card>
  );
}
