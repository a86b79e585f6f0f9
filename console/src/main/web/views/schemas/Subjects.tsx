import type { SubjectRow } from "#api";
import { useApi } from "../../api/load";
import { plural } from "../../format";
import { link, useParams } from "../../router";
import { Action, FilterInput, useFilter } from "../../ui/controls";
import { Card, Page } from "../../ui/Page";
import { Await, Empty, NoMatch } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { formatName, RegisterSchema } from "./RegisterSchema";

const COLUMNS: Column<SubjectRow>[] = [
  {
    title: "Subject",
    kind: "main",
    sort: (row) => row.name,
    cell: (row) => <a href={link(["schemas", row.name])}>{row.name}</a>,
  },
  { title: "Format", sort: (row) => row.type, cell: (row) => formatName(row.type) },
  { title: "Latest version", kind: "number", sort: (row) => row.version, cell: (row) => row.version },
  { title: "Schema id", kind: "number", minor: true, sort: (row) => row.id, cell: (row) => row.id },
];

export function Subjects() {
  const loaded = useApi("GET /schemas", {}, { refreshMs: 0 });
  const { dialog, filter } = useParams();
  const matches = useFilter();
  const shown = loaded.data?.subjects.filter((subject) => matches(subject.name));
  const register = (
    <Action kind="primary" icon="plus" opens={{ dialog: "register" }}>
      Register schema
    </Action>
  );
  const none = (
    <Empty icon="schema" title="No schemas yet" action={register}>
      Register one under <code>TOPIC-value</code>, or let a serializer do it. Records are then shown decoded.
    </Empty>
  );
  return (
    <Page title="Schemas" summary={shown && plural(shown.length, "subject")} actions={register}>
      <div class="toolbar">
        <FilterInput label="Filter subjects" />
      </div>
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Subjects"
              rows={shown ?? []}
              rowKey={(row) => row.name}
              columns={COLUMNS}
              sortedBy="Subject"
              linked
              empty={filter ? <NoMatch noun="subject" /> : none}
            />
          </Card>
        )}
      </Await>
      {dialog === "register" && <RegisterSchema />}
    </Page>
  );
}
