// The parts that trimming a topic and resetting a group share: a target offset, and its preview.
import type { OffsetChange, OffsetMove, OffsetPreview } from "#api";
import type { Loaded } from "../api/load";
import { count, optional } from "../format";
import { type Binding, SelectField, TextField } from "../ui/form";
import { Card } from "../ui/Page";
import { Await } from "../ui/states";
import { type Column, Table } from "../ui/Table";

type Target = OffsetChange["to"];
type Fields = "to" | "value" | "partitions";

export const TIME_HINT = "Such as 10m or 2h for that long ago, or 2026-01-31 09:00 in your time zone.";

const VALUES: Partial<Record<string, { label: string; hint: string }>> = {
  TIME: { label: "Time", hint: TIME_HINT },
  OFFSET: { label: "Offset", hint: "It applies to each partition." },
  SHIFT: { label: "Number of records", hint: "A negative number goes back." },
};

/** The request for what was typed; undefined while that is incomplete. */
export function targetOf(values: Record<Fields, string>): Omit<OffsetChange, "topic"> | undefined {
  if ((VALUES[values.to] && !values.value.trim()) || !isPartitionList(values.partitions)) return undefined;
  return {
    to: values.to as Target,
    value: VALUES[values.to] && values.value,
    partitions: values.partitions.match(/\d+/g)?.map(Number),
  };
}

const isPartitionList = (text: string) => /^[\d\s,]*$/.test(text);

export function TargetFields(props: { label: string; options: [Target, string][]; bind: (name: Fields) => Binding }) {
  const { label, options, bind } = props;
  const value = VALUES[bind("to").value];
  return (
    <>
      <div class="fields">
        <SelectField label={label} options={options} {...bind("to")} />
        <TextField
          label="Partitions"
          placeholder="All, or such as 0, 2"
          error={isPartitionList(bind("partitions").value) ? undefined : "Give numbers, separated by commas."}
          {...bind("partitions")}
        />
      </div>
      {value && <TextField {...value} {...bind("value")} />}
    </>
  );
}

export function Preview(props: {
  loaded: Loaded<OffsetPreview>;
  effect: Column<OffsetMove>;
  note: (moves: OffsetMove[]) => string;
}) {
  const columns: Column<OffsetMove>[] = [
    { title: "Partition", kind: "main", cell: (move) => `${move.topic} ${move.partition}` },
    { title: "Now", kind: "number", minor: true, cell: (move) => optional(move.before, count) },
    { title: "After", kind: "number", cell: (move) => count(move.after) },
    props.effect,
  ];
  return (
    <Await loaded={props.loaded}>
      {({ moves }) => (
        <Card title="Preview" note={<span role="status">{props.note(moves)}</span>}>
          <Table label="Preview" rows={moves} rowKey={(move) => `${move.topic} ${move.partition}`} columns={columns} />
        </Card>
      )}
    </Await>
  );
}
