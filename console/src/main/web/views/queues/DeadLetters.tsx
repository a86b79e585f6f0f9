import type { DeadLetter, QueueReport } from "#api";
import { call } from "../../api/client";
import { useApi, useSettled } from "../../api/load";
import { ago, capitalized, NONE, plural, timestamp } from "../../format";
import { link, useParams } from "../../router";
import { Action, FilterInput } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { Card } from "../../ui/Page";
import { Await, Empty, NoMatch } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";

export function RecordLink({ topic, partition, offset }: { topic: string; partition: number; offset: number }) {
  return (
    <a href={link(["topics", topic], { order: "OLDEST", partition, offset })}>{`${topic}-${partition}@${offset}`}</a>
  );
}

const COLUMNS: Column<DeadLetter>[] = [
  { title: "Record", cell: (letter) => <RecordLink {...letter} /> },
  {
    title: "When",
    minor: true,
    cell: ({ timestampMs }) => <span title={timestamp(timestampMs)}>{ago(timestampMs)}</span>,
  },
  { title: "Reason", minor: true, cell: (letter) => capitalized(letter.reason) },
  { title: "Attempts", kind: "number", minor: true, cell: (letter) => letter.attempts },
  { title: "Key", minor: true, cell: (letter) => <span class="record-key mono">{letter.key ?? NONE}</span> },
  {
    title: "Value",
    kind: "main",
    cell: (letter) => <span class="mono">{letter.value ?? letter.omitted ?? NONE}</span>,
  },
  { title: "Action", cell: (letter) => <Action opens={{ dialog: "resend", item: letter.id }}>Resend</Action> },
];

export function DeadLetters({ queue }: { queue: QueueReport }) {
  const { filter, dialog, item } = useParams();
  const group = queue.id;
  const text = filter || undefined;
  const enabled = !queue.settings || queue.settings.deadLetterTopic != null;
  const loaded = useApi(
    "GET /queues/{group}/dead-letters",
    { group, text: useSettled(text) },
    { refreshMs: 0, keep: true, enabled },
  );
  if (!enabled) {
    return (
      <Empty icon="queue" title="This queue has no dead-letter topic">
        <code>barnabas queues set NAME --dead-letters</code> gives it one.
      </Empty>
    );
  }
  const resend = async (confirm: string, force: boolean) => {
    const { sent, lost, foreign, refused, refusal } = await call("POST /queues/{group}/resend", {
      group,
      filter: { text },
      ids: item ? [item] : undefined,
      confirm,
      force,
    });
    const deleted =
      (lost > 0 ? ` ${plural(lost, "record")} had been deleted.` : "") +
      (refused > 0 ? ` Refused: ${plural(refused, "letter")}, first ${refusal}.` : "") +
      (foreign > 0 ? ` Skipped ${plural(foreign, "letter")} of topics that the queue does not read.` : "");
    return `Sent ${plural(sent, "dead letter")} again.${deleted}`;
  };
  return (
    <>
      <div class="toolbar">
        <FilterInput label="Filter by value" />
        <Action opens={{ dialog: "resend" }} disabled={!loaded.data?.letters.length}>
          {text ? "Resend all that match" : "Resend all"}
        </Action>
      </div>
      <Await loaded={loaded}>
        {({ letters, more }) => (
          <Card title="Dead letters" note={more ? `the first ${letters.length}` : "that were not sent again"}>
            <Table
              label="Dead letters"
              rows={letters}
              rowKey={(letter) => letter.id}
              columns={COLUMNS}
              empty={
                text ? (
                  <NoMatch noun="dead letter" />
                ) : (
                  <Empty title="No dead letters">
                    A record arrives here when it is rejected, or after its last attempt.
                  </Empty>
                )
              }
            />
          </Card>
        )}
      </Await>
      {dialog === "resend" && (
        <FormDialog
          title={item ? "Resend a dead letter" : "Resend dead letters"}
          action="Send again"
          confirm={group}
          onSubmit={resend}
        >
          <p>
            This appends {item ? "the record" : text ? `all records that contain “${text}”` : "all records"} to the
            original topic again. That is refused if other groups read the topic.
          </p>
        </FormDialog>
      )}
    </>
  );
}
