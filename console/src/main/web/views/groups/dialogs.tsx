import type { GroupDetails, OffsetMove } from "#api";
import { call } from "../../api/client";
import { useApi, useSettled } from "../../api/load";
import { count, plural, sum } from "../../format";
import { navigate } from "../../router";
import { FormDialog } from "../../ui/dialog";
import { SelectField, TextField, useFields } from "../../ui/form";
import { Notice } from "../../ui/states";
import { Preview, TargetFields, targetOf } from "../offsets";

const unread = (move: OffsetMove) => Math.max(0, move.end - move.after);

export function ResetOffsets({ group }: { group: GroupDetails }) {
  const known = [
    ...new Set(
      [...group.activity.lags, ...group.members.flatMap((member) => member.partitions)].map((one) => one.topic),
    ),
  ];
  const [values, bind] = useFields({ topic: "", to: "EARLIEST", value: "", partitions: "" });
  const target = targetOf(values);
  const typed = target ? (values.topic ? [values.topic] : known).map((topic) => ({ topic, ...target })) : [];
  const topics = useSettled(typed);
  const preview = useApi(
    "POST /groups/{group}/reset",
    { group: group.id, topics },
    { enabled: topics.length > 0, refreshMs: 0 },
  );
  const reset = async (confirm: string) => {
    const previewed = preview.data?.moves ?? [];
    const { moves } = await call("POST /groups/{group}/reset", { group: group.id, topics, previewed, confirm });
    return `Reset the offsets of ${plural(moves.length, "partition")}.`;
  };
  const ready = preview.data && JSON.stringify(typed) === JSON.stringify(topics) && group.members.length === 0;
  return (
    <FormDialog title="Reset offsets" action="Reset offsets" confirm={group.id} disabled={!ready} onSubmit={reset} wide>
      <StopMembers group={group} />
      {known.length > 0 ? (
        <SelectField label="Topic" options={[["", "All topics of this group"], ...known]} {...bind("topic")} />
      ) : (
        <TextField label="Topic" required {...bind("topic")} />
      )}
      <TargetFields
        label="Move to"
        bind={bind}
        options={[
          ["EARLIEST", "The oldest record"],
          ["LATEST", "The end"],
          ["TIME", "A time"],
          ["OFFSET", "An offset"],
          ["SHIFT", "Some records ahead or back"],
        ]}
      />
      {topics.length > 0 && (
        <Preview
          loaded={preview}
          effect={{ title: "Lag after", kind: "number", cell: (move) => count(unread(move)) }}
          note={(moves) => `Up to ${plural(sum(moves, unread), "record")} will be unread`}
        />
      )}
    </FormDialog>
  );
}

export function DeleteGroup({ group }: { group: GroupDetails }) {
  const remove = async (confirm: string, force: boolean) => {
    await call("DELETE /groups/{group}", { group: group.id, confirm, force });
    navigate("#/groups");
    return `Deleted ${group.id}.`;
  };
  return (
    <FormDialog
      title="Delete group"
      action="Delete group"
      confirm={group.id}
      disabled={group.members.length > 0}
      onSubmit={remove}
    >
      <StopMembers group={group} />
      <p>
        This deletes the offsets of <b>{group.id}</b>. A consumer that joins later begins where its{" "}
        <code>auto.offset.reset</code> says.
      </p>
    </FormDialog>
  );
}

function StopMembers({ group }: { group: GroupDetails }) {
  if (group.members.length === 0) return null;
  return (
    <Notice tone="warning">
      Stop the group's consumers first. It still has {plural(group.members.length, "member")}.
    </Notice>
  );
}
