import type { HeldPartition, TransactionRow } from "#api";
import { call } from "../api/client";
import { useApi } from "../api/load";
import { count, duration, optional, plural, sum } from "../format";
import { linkWith, useParams } from "../router";
import { Facts, State, TopicLink } from "../ui/content";
import { Action, FilterInput, useFilter } from "../ui/controls";
import { closeDialog, DialogHead, FormDialog, Modal } from "../ui/dialog";
import { Card, Page } from "../ui/Page";
import { Await, Empty, NoMatch } from "../ui/states";
import { type Column, Table } from "../ui/Table";

const openFor = (startedMs: number) => duration(Math.max(0, Date.now() - startedMs));

const COLUMNS: Column<TransactionRow>[] = [
  {
    title: "Transactional id",
    kind: "main",
    sort: (row) => row.id,
    cell: (row) => <a href={linkWith({ dialog: "details", item: row.id })}>{row.id}</a>,
  },
  { title: "State", sort: (row) => row.state, cell: (row) => <State state={row.state} /> },
  { title: "Producer id", kind: "number", minor: true, cell: (row) => row.producerId },
  {
    title: "Open for",
    kind: "number",
    sort: (row) => -(row.open?.startedMs ?? Number.MAX_SAFE_INTEGER),
    cell: (row) => optional(row.open?.startedMs, openFor),
  },
  {
    title: "Offsets held back",
    kind: "number",
    minor: true,
    cell: (row) => optional(row.open, (open) => count(sum(open.partitions, (partition) => partition.heldOffsets))),
  },
];

const HELD_COLUMNS: Column<HeldPartition>[] = [
  { title: "Topic", kind: "main", cell: (held) => <TopicLink name={held.topic} /> },
  { title: "Partition", kind: "number", cell: (held) => held.partition },
  { title: "From offset", kind: "number", cell: (held) => count(held.firstOffset) },
  { title: "Held back", kind: "number", cell: (held) => count(held.heldOffsets) },
];

export function Transactions() {
  const loaded = useApi("GET /transactions", {});
  const { dialog, item } = useParams();
  const matches = useFilter();
  const all = loaded.data?.transactions ?? [];
  const chosen = all.find((row) => row.id === item);
  const none = (
    <Empty icon="transaction" title="No producer uses transactions">
      A producer appears here once it sets <code>transactional.id</code>.
    </Empty>
  );
  return (
    <Page
      title="Transactions"
      summary={
        loaded.data && `${plural(all.length, "transactional id")} · ${all.filter((row) => row.open).length} open`
      }
    >
      {all.length > 0 && (
        <div class="toolbar">
          <FilterInput label="Filter transactional ids" />
        </div>
      )}
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Transactions"
              rows={all.filter((row) => matches(row.id))}
              rowKey={(row) => row.id}
              columns={COLUMNS}
              linked
              empty={all.length > 0 ? <NoMatch noun="id" /> : none}
            />
          </Card>
        )}
      </Await>
      {chosen && dialog === "details" && <Details row={chosen} />}
      {chosen && dialog === "abort" && <Abort id={chosen.id} />}
    </Page>
  );
}

function Details({ row }: { row: TransactionRow }) {
  const { open } = row;
  return (
    <Modal label="Transaction" class="drawer" onClose={closeDialog} dismissible>
      <DialogHead title={row.id} onClose={closeDialog}>
        {row.state === "Ongoing" && <Action opens={{ dialog: "abort" }}>Abort</Action>}
      </DialogHead>
      <div class="dialog-body stack">
        <Facts
          facts={[
            ["State", <State key="state" state={row.state} />],
            ["Producer id", row.producerId],
            ["Open for", open && openFor(open.startedMs)],
            ["Timeout", open && duration(open.timeoutMs)],
          ]}
        />
        {open ? (
          <Card title="Held back" note="from consumers with read_committed">
            <Table
              label="Held back"
              rows={open.partitions}
              rowKey={(held) => `${held.topic} ${held.partition}`}
              columns={HELD_COLUMNS}
            />
          </Card>
        ) : (
          row.state !== "Ongoing" && (
            <p class="muted">This producer has no open transaction, so no consumer waits for it.</p>
          )
        )}
      </div>
    </Modal>
  );
}

function Abort({ id }: { id: string }) {
  const abort = async (confirm: string) => {
    await call("POST /transactions/{id}/abort", { id, confirm });
    return `Aborted the transaction of ${id}.`;
  };
  return (
    <FormDialog title="Abort transaction" action="Abort transaction" confirm={id} onSubmit={abort}>
      <p>
        The records of this transaction are discarded, and its producer is fenced: it fails until it is started again.
      </p>
    </FormDialog>
  );
}
