// Rows and rejected records, as the broker reads them from a table's files.
import type { Contents, TableSample } from "#api";
import { call } from "../../api/client";
import { useLoad } from "../../api/load";
import { count, plural } from "../../format";
import { Card } from "../../ui/Page";
import { Await, Empty } from "../../ui/states";
import { Table } from "../../ui/Table";

interface Props {
  topic: string;
  contents: Contents;
}

/** Reading files is costly, so it is repeated only when the key, which tells the table's state, changes. */
const AT_CHANGES = { refreshMs: 0, keep: true, costly: true };

export function TableRows({ topic, contents }: Props) {
  const loaded = useLoad(
    `rows ${contents.location} ${contents.committedMs}`,
    (signal) => call("GET /topics/{topic}/table/rows", { topic }, signal),
    AT_CHANGES,
  );
  return (
    <Card title="Columns and rows" note="From the newest files">
      <Await loaded={loaded}>
        {(sample) => (
          <>
            <Sample label="Rows" sample={sample} />
            {sample.rows.length === 0 && <Empty title="No rows yet">Records appear with the next commit.</Empty>}
          </>
        )}
      </Await>
    </Card>
  );
}

export function RejectedRecords({ topic, contents }: Props) {
  const loaded = useLoad(
    `errors ${contents.location} ${contents.errors}`,
    (signal) => call("GET /topics/{topic}/table/errors", { topic }, signal),
    AT_CHANGES,
  );
  const { total = 0, counted = 0 } = loaded.data ?? {};
  return (
    <Card title="Rejected records" note={counted < total && `The reasons of the newest ${plural(counted, "record")}`}>
      <Await loaded={loaded}>
        {({ reasons, records }) => (
          <>
            <Table
              label="Reasons"
              rows={reasons}
              rowKey={({ text }) => text}
              columns={[
                { title: "Records", kind: "number", cell: (reason) => count(reason.count) },
                { title: "Reason", kind: "text", cell: ({ text }) => text },
              ]}
            />
            <Table<{ values: string[]; index: number }>
              label="Rejected records"
              rows={records.rows.slice(0, 5).map((values, index) => ({ values, index }))}
              rowKey={({ index }) => index}
              columns={(
                [
                  ["Partition", "_kafka.partition"],
                  ["Offset", "_kafka.offset"],
                  ["Key", "_kafka.key"],
                  ["Value", "_kafka.value"],
                  ["Reason", "reason"],
                ] as const
              ).map(([title, column]) => ({
                title,
                cell: ({ values }) => <Value json={values[records.columns.findIndex(({ name }) => name === column)]} />,
              }))}
            />
          </>
        )}
      </Await>
    </Card>
  );
}

/** The first row has the columns' types. */
export function Sample({ label, sample }: { label: string; sample: TableSample }) {
  return (
    <Table<number>
      label={label}
      rows={[-1, ...sample.rows.keys()]}
      rowKey={(row) => row}
      columns={sample.columns.map(({ name, type }, column) => ({
        title: name,
        cell: (row) =>
          row < 0 ? (
            <span class="table-value mono muted" title={type}>
              {type}
            </span>
          ) : (
            <Value json={sample.rows[row]?.[column]} />
          ),
      }))}
    />
  );
}

function Value({ json = "null" }: { json?: string }) {
  // Control characters keep their escapes, and those that change the direction of text get them.
  const text = (json.startsWith('"') ? json.slice(1, -1).replace(/\\(["\\])/g, "$1") : json).replace(
    /[\u202a-\u202e\u2066-\u2069]/g,
    (mark) => `\\u${mark.charCodeAt(0).toString(16)}`,
  );
  return (
    <span class={json === "null" ? "table-value muted" : "table-value"} title={text}>
      {text}
    </span>
  );
}
