import { useMemo } from "preact/hooks";
import type { GroupSummary } from "#api";
import { useApi } from "../../api/load";
import { count, optional, plural, sum } from "../../format";
import { useParams } from "../../router";
import { GroupLink, State } from "../../ui/content";
import { FilterInput, InternalCheckbox, useFilter } from "../../ui/controls";
import { Card, Page } from "../../ui/Page";
import { Await, Empty, NoMatch, SilentBrokers } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { lagColumns } from "./lag";
import { isOfService } from "./service";

const NAME: Column<GroupSummary> = {
  title: "Group",
  kind: "main",
  sort: (group) => group.id,
  cell: (group) => <GroupLink id={group.id} />,
};

const COLUMNS: Column<GroupSummary>[] = [
  NAME,
  { title: "State", minor: true, sort: (group) => group.state, cell: (group) => <State state={group.state} /> },
  {
    title: "Topics",
    minor: true,
    cell: ({ topics }) => (
      <span class="record-key muted">{topics.length > 2 ? plural(topics.length, "topic") : topics.join(", ")}</span>
    ),
  },
  {
    title: "Members",
    kind: "number",
    minor: true,
    sort: (group) => group.members ?? -1,
    cell: (group) => optional(group.members, count),
  },
  ...lagColumns(),
];

export function Groups() {
  const loaded = useApi("GET /groups", {});
  const { filter, internal } = useParams();
  const matches = useFilter();
  const all = loaded.data?.groups;
  const shown = useMemo(
    () =>
      (all ?? []).filter(
        (group) => (internal || !isOfService(group.id)) && (matches(group.id) || group.topics.some(matches)),
      ),
    [all, filter, internal],
  );
  const summary = `${plural(shown.length, "group")} · ${shown.some((group) => group.incomplete) ? "at least " : ""}${plural(
    sum(shown, (group) => group.lagRecords),
    "record",
  )} unread after committed offsets`;
  const none = (
    <Empty icon="group" title="No consumer groups yet">
      A group appears when a consumer with a <code>group.id</code> subscribes to a topic.
    </Empty>
  );
  return (
    <Page title="Groups" summary={all && summary}>
      <div class="toolbar">
        <FilterInput label="Filter by group or topic" />
        <InternalCheckbox label="Show internal groups" />
      </div>
      <SilentBrokers ids={loaded.data?.silentBrokers} />
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Groups"
              rows={shown}
              rowKey={(group) => group.id}
              columns={COLUMNS}
              sortedBy="Group"
              linked
              empty={filter ? <NoMatch noun="group" /> : none}
            />
          </Card>
        )}
      </Await>
    </Page>
  );
}

export function LaggingGroups({ groups }: { groups: GroupSummary[] }) {
  return (
    <Table<GroupSummary>
      label="Groups that lag most"
      rows={groups}
      rowKey={(group) => group.id}
      columns={[NAME, ...lagColumns()].map((column) => ({ ...column, sort: undefined }))}
      linked
      empty={<Empty title="No group lags">Every group has read all records of its topics.</Empty>}
    />
  );
}
