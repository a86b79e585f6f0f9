import type { OffsetMove, TopicDetails } from "#api";
import { call } from "../../api/client";
import { useApi, useSettled } from "../../api/load";
import { useUser } from "../../api/session";
import { bytes, count, plainSetting, plural, sum } from "../../format";
import { link, navigate } from "../../router";
import { Checkbox } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { numberOrUndefined, parseSettings, SelectField, TextField, useFields } from "../../ui/form";
import { Notice } from "../../ui/states";
import { Preview, TargetFields, targetOf } from "../offsets";

const RETENTIONS = ["1 hour", "1 day", "7 days", "30 days", "Forever"];

const CLEANUPS: [string, string][] = [
  ["", "Default"],
  ["delete", "Delete old records"],
  ["compact", "Keep each key's latest"],
  ["compact,delete", "Both"],
];

export function CreateTopic() {
  const [values, bind] = useFields({
    name: "",
    partitions: "",
    replicas: "",
    cleanup: "",
    retention: "",
    tiered: "",
    local: "",
    more: "",
  });
  const { hasRemoteStorage } = useUser();
  const onlyCompacted = values.cleanup === "compact";
  const create = async () => {
    const name = values.name.trim();
    const typed: Record<string, string> = {
      ...(values.cleanup && { "cleanup.policy": values.cleanup }),
      ...(values.retention && !onlyCompacted && { "retention.ms": values.retention }),
      ...(values.tiered && { "remote.storage.enable": "true" }),
      ...(values.tiered && values.local && { "local.retention.ms": values.local }),
      ...parseSettings(values.more),
    };
    await call("POST /topics", {
      name,
      partitions: numberOrUndefined(values.partitions),
      replicas: numberOrUndefined(values.replicas),
      settings: Object.fromEntries(Object.entries(typed).map(([key, value]) => [key, plainSetting(key, value)])),
    });
    navigate(link(["topics", name]));
    return `Created ${name}.`;
  };
  return (
    <FormDialog title="Create topic" action="Create topic" onSubmit={create}>
      <TextField label="Name" hint="Letters, digits, dots, hyphens and underscores." required {...bind("name")} />
      <div class="fields">
        <TextField label="Partitions" type="number" min={1} placeholder="Default" {...bind("partitions")} />
        <TextField label="Replicas" type="number" min={1} placeholder="Default" {...bind("replicas")} />
        <SelectField label="Cleanup" options={CLEANUPS} {...bind("cleanup")} />
        <TextField
          label="Retention"
          placeholder="Default"
          suggestions={RETENTIONS}
          disabled={onlyCompacted}
          {...bind("retention")}
        />
      </div>
      {hasRemoteStorage ? (
        <Checkbox
          label="Tiered: move older records to remote storage"
          checked={Boolean(values.tiered)}
          onChange={(on) => bind("tiered").onChange(on ? "true" : "")}
        />
      ) : (
        <p class="hint">
          A topic can be tiered once the brokers have a <code>remote.log.storage.url</code>.
        </p>
      )}
      {values.tiered && (
        <TextField
          label="Local retention"
          hint="How long records also stay on the brokers' disks, such as 6 hours. By default, as long as the retention."
          placeholder="Default"
          {...bind("local")}
        />
      )}
      <details>
        <summary>More settings</summary>
        <TextField label="One setting on each line" rows={3} placeholder="min.insync.replicas=2" {...bind("more")} />
      </details>
    </FormDialog>
  );
}

export function AddPartitions({ topic }: { topic: TopicDetails }) {
  const present = topic.partitions.length;
  const [values, bind] = useFields({ total: String(present + 1) });
  const add = async (_: string, force: boolean) => {
    await call("PATCH /topics/{topic}", { topic: topic.name, partitions: Number(values.total), force });
    return `${topic.name} now has ${values.total} partitions.`;
  };
  return (
    <FormDialog title="Add partitions" action="Add partitions" onSubmit={add}>
      <TextField
        label="New total"
        hint={`${topic.name} has ${plural(present, "partition")}.`}
        type="number"
        min={present + 1}
        required
        {...bind("total")}
      />
      <Notice tone="warning">Partitions can't be removed again.</Notice>
    </FormDialog>
  );
}

const deleted = (move: OffsetMove) => Math.max(0, move.after - (move.before ?? 0));

export function TrimTopic({ topic }: { topic: string }) {
  const [values, bind] = useFields({ to: "TIME", value: "1h", partitions: "" });
  const typed = targetOf(values);
  const target = useSettled(typed);
  const preview = useApi(
    "POST /topics/{topic}/trim",
    { topic, to: "EARLIEST", ...target },
    { enabled: Boolean(target), refreshMs: 0 },
  );
  const trim = async (confirm: string, force: boolean) => {
    const shown = { previewed: preview.data?.moves ?? [], confirm, force };
    const { moves } = await call("POST /topics/{topic}/trim", { topic, to: "EARLIEST", ...target, ...shown });
    return `Trimmed ${plural(sum(moves, deleted), "offset")} of ${topic}.`;
  };
  const previewed = preview.data && JSON.stringify(typed) === JSON.stringify(target);
  return (
    <FormDialog title="Trim records" action="Delete records" confirm={topic} disabled={!previewed} onSubmit={trim} wide>
      <TargetFields
        label="Delete"
        bind={bind}
        options={[
          ["TIME", "Records before a time"],
          ["OFFSET", "Records before an offset"],
          ["LATEST", "All records"],
        ]}
      />
      {target && (
        <Preview
          loaded={preview}
          effect={{ title: "Deleted", kind: "number", cell: (move) => count(deleted(move)) }}
          note={(moves) => `Up to ${plural(sum(moves, deleted), "record")} will be deleted for good`}
        />
      )}
    </FormDialog>
  );
}

export function DeleteTopic({ topic }: { topic: TopicDetails }) {
  const groups = new Set(topic.activity.lags.map((lag) => lag.group));
  const remove = async (confirm: string, force: boolean) => {
    await call("DELETE /topics/{topic}", { topic: topic.name, confirm, force });
    navigate("#/topics");
    return `Deleted ${topic.name}.`;
  };
  return (
    <FormDialog title="Delete topic" action="Delete topic" confirm={topic.name} onSubmit={remove}>
      <p>
        This deletes <b>{topic.name}</b> with all its records. It can't be undone.
      </p>
      {topic.activity.tier && (
        <Notice tone="warning">
          That includes {bytes(sum(topic.activity.tier.partitions, (one) => one.remoteBytes))} in remote storage.
        </Notice>
      )}
      {groups.size > 0 && (
        <Notice tone="warning">
          It is read by {groups.size > 3 ? plural(groups.size, "group") : [...groups].join(", ")}.
        </Notice>
      )}
    </FormDialog>
  );
}
