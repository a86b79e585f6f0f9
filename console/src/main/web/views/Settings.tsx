import type { Setting, TierActivity, TopicDetails } from "#api";
import { call } from "../api/client";
import { type Loaded, useApi } from "../api/load";
import { useUser } from "../api/session";
import { bytes, capitalized, duration, plainSetting, plural, sum, unitOf } from "../format";
import { link, setParams, useParams } from "../router";
import { Badge } from "../ui/content";
import { Action, Checkbox, FilterInput, Segmented, useFilter } from "../ui/controls";
import { FormDialog } from "../ui/dialog";
import { SelectField, TextField, useFields } from "../ui/form";
import { Card } from "../ui/Page";
import { Await, NoMatch, Notice } from "../ui/states";
import { type Column, Table } from "../ui/Table";

/** The topic, broker or queue whose settings are shown. */
interface Owner {
  name: string;
  change: (changes: { settings: Record<string, string | null>; force: boolean }) => Promise<unknown>;
  /** Absent if only the broker knows them. */
  permissions?: TopicDetails["permissions"];
  tier?: TierActivity | null;
  /** Whether it is one of the brokers, whose settings can also be changed for all of them. */
  isBroker?: boolean;
}

export function TopicSettings({ topic }: { topic: TopicDetails }) {
  const loaded = useApi("GET /topics/{topic}/settings", { topic: topic.name }, { refreshMs: 0 });
  const change: Owner["change"] = (changes) => call("PATCH /topics/{topic}", { topic: topic.name, ...changes });
  return (
    <Settings
      loaded={loaded}
      owner={{ name: topic.name, change, permissions: topic.permissions, tier: topic.activity.tier }}
    />
  );
}

export function BrokerSettings({ broker }: { broker: string }) {
  const loaded = useApi("GET /brokers/{broker}/settings", { broker }, { refreshMs: 0 });
  const change: Owner["change"] = (changes) => call("PATCH /brokers/{broker}/settings", { broker, ...changes });
  const permissions = useUser().clusterPermissions;
  return <Settings loaded={loaded} owner={{ name: `broker ${broker}`, change, permissions, isBroker: true }} />;
}

export function AllBrokersSettings() {
  const loaded = useApi("GET /brokers/settings", {}, { refreshMs: 0 });
  const change: Owner["change"] = (changes) => call("PATCH /brokers/settings", changes);
  return (
    <Settings loaded={loaded} owner={{ name: "all brokers", change, permissions: useUser().clusterPermissions }} />
  );
}

export function GroupSettings({ group }: { group: string }) {
  const loaded = useApi("GET /queues/{group}/settings", { group }, { refreshMs: 0 });
  const change: Owner["change"] = (changes) => call("PATCH /queues/{group}/settings", { group, ...changes });
  return <Settings loaded={loaded} owner={{ name: group, change }} />;
}

function Settings({ loaded, owner }: { loaded: Loaded<{ settings: Setting[] }>; owner: Owner }) {
  const { dialog, item, all } = useParams();
  const matches = useFilter();
  const settings = loaded.data?.settings ?? [];
  const shown = settings
    .filter((setting) => (all || setting.effective || setting.changed) && matches(`${setting.name} ${setting.meaning}`))
    .sort((a, b) => Number(b.changed) - Number(a.changed));
  const edited = dialog === "setting" && settings.find((setting) => setting.name === item && setting.editable);
  return (
    <>
      <div class="toolbar">
        <FilterInput label="Filter settings" />
        <Checkbox
          label="Show settings without effect"
          checked={Boolean(all)}
          onChange={(on) => setParams({ all: on ? 1 : null })}
        />
      </div>
      <Await loaded={loaded}>
        {() => (
          <Card>
            <Table
              label="Settings"
              rows={shown}
              rowKey={(setting) => setting.name}
              columns={columns(owner)}
              empty={<NoMatch noun="setting" />}
            />
          </Card>
        )}
      </Await>
      {edited && <EditSetting key={item} owner={owner} setting={edited} />}
    </>
  );
}

function columns({ permissions }: Owner): Column<Setting>[] {
  return [
    {
      title: "Setting",
      kind: "text",
      cell: (setting) => (
        <>
          <span class="row wrap">
            <b class="mono">{setting.name.split(/(?<=\.)/).flatMap((part, index) => [part, <wbr key={index} />])}</b>
            {setting.changed && <Badge tone="accent">Changed</Badge>}
            {!setting.effective && <Badge>No effect</Badge>}
          </span>
          <p class="hint">{capitalized(setting.meaning)}</p>
        </>
      ),
    },
    {
      title: "Value",
      cell: (setting) =>
        setting.type === "password" ? (
          <span class="faint">Hidden</span>
        ) : (
          <Value name={setting.name} value={setting.value ?? setting.defaultValue} />
        ),
    },
    {
      title: "Default",
      minor: true,
      cell: (setting) => (
        <span class="faint">
          <Value name={setting.name} value={setting.defaultValue} />
        </span>
      ),
    },
    {
      title: "Actions",
      kind: "actions",
      cell: ({ name, editable }) =>
        editable && (
          <Action
            kind="quiet"
            icon="edit"
            aria-label={`Edit ${name}`}
            opens={{ dialog: "setting", item: name }}
            needs={permissions && "ALTER_CONFIGS"}
            permissions={permissions}
          />
        ),
    },
  ];
}

function Value({ name, value }: { name: string; value?: string | null }) {
  if (!value) return <span class="faint">Not set</span>;
  const plain = readable(name, value);
  return (
    <span class={plain ? "setting-value" : "setting-value mono"} title={value}>
      {plain ?? value}
    </span>
  );
}

/** A time or a size in a larger unit. */
function readable(name: string, value: string): string | undefined {
  if (value === "9223372036854775807" || (value === "-1" && /^(log\.)?(local\.)?retention\./.test(name)))
    return "Unlimited";
  if (!/^\d+$/.test(value)) return undefined;
  const unit = unitOf(name);
  return unit && (unit === "duration" ? duration : bytes)(Number(value));
}

const EXAMPLES = {
  duration: "Give milliseconds, or a duration such as 90 s, 10 min or 3 days.",
  size: "Give bytes, or a size such as 512 KB or 1.5 GB.",
};

function EditSetting({ owner, setting }: { owner: Owner; setting: Setting }) {
  const { tier } = owner;
  const { name, type, defaultValue } = setting;
  const present = setting.value ?? defaultValue ?? "";
  const [{ value: typed, source }, bind] = useFields({ value: present, source: "own" });
  const value = plainSetting(name, typed);
  const unit = unitOf(name);
  const choices = type === "boolean" ? ["true", "false"] : setting.choices;
  const save = async (_confirm: string, force: boolean) => {
    await owner.change({ settings: { [name]: source === "own" ? value : null }, force });
    return `Changed ${name}.`;
  };
  const deletes = mayDelete(name.replace(/^log\./, ""), present, source === "own" ? value : (defaultValue ?? ""));
  return (
    <FormDialog title={name} action="Save" confirm={deletes ? owner.name : undefined} onSubmit={save}>
      <p class="muted">{capitalized(setting.meaning)}</p>
      {setting.changed && (
        <Segmented label="Source of the value" options={{ own: "Own value", default: "Default" }} {...bind("source")} />
      )}
      {source === "default" ? (
        <p>
          The default will apply: <Value name={name} value={defaultValue} />
        </p>
      ) : choices.length > 0 && type !== "list" ? (
        <SelectField label="Value" options={choices} {...bind("value")} />
      ) : (
        <TextField
          label="Value"
          hint={
            choices.length > 0
              ? `One or more of ${choices.join(", ")}, separated by commas.`
              : (readable(name, value) ?? (unit && EXAMPLES[unit]))
          }
          {...bind("value")}
        />
      )}
      {owner.isBroker && (
        <p class="hint">
          This changes only {owner.name}. See also the{" "}
          <a href={link(["brokers"], { filter: name, dialog: "setting", item: name })}>settings of all brokers</a>.
        </p>
      )}
      {deletes && (
        <Notice tone="warning">
          With this value, records of {owner.name} may be deleted at once.
          {tier &&
            ` Remote storage has ${bytes(sum(tier.partitions, (one) => one.remoteBytes))}, with ${plural(
              sum(tier.partitions, (one) => one.onlyRemoteOffsets),
              "offset",
            )} that no broker has.`}
        </Notice>
      )}
    </FormDialog>
  );
}

/** Whether a change lowers the retention, ends tiering, or adds a cleanup policy. */
function mayDelete(name: string, before: string, after: string): boolean {
  if (name === "remote.storage.enable") return before === "true" && after !== "true";
  if (name === "cleanup.policy")
    return (after.toLowerCase().match(/\w+/g) ?? []).some((policy) => !before.includes(policy));
  const limit = (value: string) => (Number(value) < 0 ? Number.POSITIVE_INFINITY : Number(value));
  return /^retention\.(ms|bytes)$/.test(name) && after.trim() !== "" && limit(after) < limit(before);
}
