import { useState } from "preact/hooks";
import type { TableRow } from "#api";
import { call } from "../../api/client";
import { useApi, useSettled } from "../../api/load";
import { capitalized, plural } from "../../format";
import { Checkbox } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { TextField } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Notice } from "../../ui/states";
import { Sample } from "./TableSamples";

const COLUMNS = "iceberg.json.columns";

/** Creates or changes a table. The broker checks each input on a sample of the topic, and gives the settings. */
export function TableForm({ topic, table }: { topic: string; table?: TableRow | null }) {
  // Until the user types, the field shows the columns that the broker has found.
  const [typed, setTyped] = useState<string>();
  const [rewrites, setRewrites] = useState(false);
  const [dropsRows, setDropsRows] = useState(false);
  const change = (columns?: string) => {
    const configs: Record<string, string> = { "iceberg.enable": "true" };
    if (columns !== undefined) configs[COLUMNS] = columns.trim();
    return { topic, configs, inference: "IF_NEW" as const, rewrites };
  };
  const loaded = useApi("POST /topics/{topic}/table/preview", change(useSettled(typed, 500)), {
    refreshMs: 0,
    keep: true,
    costly: true,
  });
  const found = loaded.data;

  const save = async () => {
    const { configs, loss, lossToken } = await call("POST /topics/{topic}/table/preview", change(typed));
    if (loss && !dropsRows) throw new Error(`The new table would lack ${loss}.`);
    await call("PATCH /topics/{topic}", {
      topic,
      settings: loss ? { ...configs, "iceberg.resume": lossToken } : configs,
    });
    return rewrites ? "The table is being written again." : `${topic} is now written to its table.`;
  };
  const title = table ? "Edit table" : "Create table";
  return (
    <FormDialog title={title} action={rewrites ? "Write again" : table ? "Save" : title} wide onSubmit={save}>
      <TextField
        label="Columns"
        rows={3}
        hint="Only for JSON without a schema, such as: page STRING, millis INT. If this is empty, a new or rewritten table gets the columns of a sample."
        value={typed ?? found?.columnList ?? ""}
        onChange={setTyped}
      />
      {table?.status.contents.location && (
        <Checkbox label="Write the table again from the topic" checked={rewrites} onChange={setRewrites} />
      )}
      <Await loaded={loaded}>
        {({ sample, sampled, warnings, leavesOldRows, isJsonInBinaryColumn, loss }) => (
          <>
            {warnings.map((warning) => (
              <Notice key={warning} tone="warning">
                {capitalized(warning)}
              </Notice>
            ))}
            {leavesOldRows && <Notice>The change applies only to new rows, unless you write the table again.</Notice>}
            {isJsonInBinaryColumn && (
              <Notice>The values look like JSON. Write the table again to give it their columns.</Notice>
            )}
            {loss && (
              <>
                <Notice tone="danger">The new table would lack {loss}.</Notice>
                <Checkbox label="Drop these rows" checked={dropsRows} onChange={setDropsRows} />
              </>
            )}
            <Card title="Preview" note={`From a sample of ${plural(sampled, "value")}`}>
              <Sample label="Preview" sample={sample} />
            </Card>
          </>
        )}
      </Await>
    </FormDialog>
  );
}
