// A form that is built from the settings that a connector's class defines.
import { useState } from "preact/hooks";
import type { ConnectorRow, FormField } from "#api";
import { call } from "../../api/client";
import { useApi, useSettled } from "../../api/load";
import { link, navigate } from "../../router";
import { Checkbox } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { parseSettings, SelectField, TextField } from "../../ui/form";
import { Await } from "../../ui/states";

type Settings = Record<string, string>;

const CLASS = "connector.class";

/** The groups of settings that Kafka Connect gives every connector. */
const COMMON_GROUP =
  /^(Common|Transforms|Predicates|Error Handling|Topic Creation|Exactly Once Support|offsets\.topic)/;

/** The choice of a format sets those that matter. */
const CONVERTER_SETTING = /^(key|value|header)\.converter\./;

const JSON_CONVERTER = "org.apache.kafka.connect.json.JsonConverter";

/** The converter of each format, and its `schemas.enable`. */
const FORMATS: Record<string, [string, string?]> = {
  Text: ["org.apache.kafka.connect.storage.StringConverter"],
  JSON: [JSON_CONVERTER, "false"],
  "JSON with schema and payload": [JSON_CONVERTER, "true"],
  Avro: ["io.confluent.connect.avro.AvroConverter"],
  Protobuf: ["io.confluent.connect.protobuf.ProtobufConverter"],
  "JSON Schema": ["io.confluent.connect.json.JsonSchemaConverter"],
  Bytes: ["org.apache.kafka.connect.converters.ByteArrayConverter"],
};

export function NewConnector({ taken }: { taken: string[] }) {
  const plugins = useApi("GET /connector-plugins", {}, { refreshMs: 0 });
  const [name, setName] = useState("");
  const [plugin, setPlugin] = useState("");
  const form = useSettings({}, { name: name.trim(), [CLASS]: plugin });
  const [deadLetters, setDeadLetters] = useState(false);
  const isSink = plugins.data?.plugins.some(({ className, type }) => className === plugin && type === "sink");
  const exists = taken.includes(name.trim());
  const create = async (_confirm: string, force: boolean) => {
    await form.save(isSink && deadLetters, force);
    navigate(link(["connectors", name.trim()]));
    return `Created ${name}.`;
  };
  const classes = new Map(
    plugins.data?.plugins.map(({ className, type }) => [className, `${className.split(".").at(-1)} (${type})`]),
  );
  return (
    <FormDialog title="Create connector" action="Create connector" disabled={exists} onSubmit={create} wide>
      <div class="fields">
        <TextField
          label="Name"
          required
          error={exists ? "A connector has this name already." : undefined}
          value={name}
          onChange={setName}
        />
        <SelectField
          label="Plugin"
          required
          error={plugins.error?.message}
          options={[["", "Choose a plugin"], ...classes]}
          value={plugin}
          onChange={(chosen) => {
            setPlugin(chosen);
            form.clear();
          }}
        />
      </div>
      {plugin && form.fields}
      {isSink && (
        <Checkbox
          label="Send records that fail to a dead-letter topic"
          checked={deadLetters}
          onChange={setDeadLetters}
        />
      )}
    </FormDialog>
  );
}

export function EditConnector({ row }: { row: ConnectorRow }) {
  const form = useSettings(row.settings, { name: row.name, [CLASS]: row.settings[CLASS] ?? "" });
  const save = async () => {
    await form.save();
    return `Changed the settings of ${row.name}.`;
  };
  return (
    <FormDialog title={`Settings of ${row.name}`} action="Save" onSubmit={save} wide>
      {form.fields}
    </FormDialog>
  );
}

/** The fields of a connector, which the worker checks while they are filled in. */
function useSettings(initial: Settings, fixed: Settings & { name: string }) {
  const [values, setValues] = useState(initial);
  const [more, setMore] = useState("");
  const [submitted, setSubmitted] = useState(false);
  const given = Object.fromEntries(
    Object.entries(values).filter(([name, value]) => value !== "" || initial[name] === ""),
  );
  const settings = useSettled<Settings>({ ...given, ...fixed, name: fixed.name || "new-connector" }, 500);
  const checked = useApi(
    "POST /connector-plugins/validate",
    { settings },
    { enabled: Boolean(settings[CLASS]), refreshMs: 0, keep: true },
  );

  const save = async (deadLetters = false, force = false) => {
    setSubmitted(true);
    const all = { ...given, ...parseSettings(more), ...fixed };
    const { fields } = await call("POST /connector-plugins/validate", { settings: all });
    const errors = fields.flatMap((field) => field.errors.map((error) => `${field.name}: ${error}`));
    if (errors.length > 0) throw new Error(errors.join("\n"));
    await call("PUT /connectors/{connector}", { connector: fixed.name, settings: all, deadLetters, force });
  };
  const input = (field: FormField) => (
    <SettingField
      key={field.name}
      field={field}
      showErrors={submitted || field.name in values}
      value={values[field.name] ?? ""}
      onChange={(value) => setValues({ ...values, [field.name]: value })}
    />
  );
  const isMain = (field: FormField) =>
    field.name in initial ||
    field.name === "topics" ||
    (!CONVERTER_SETTING.test(field.name) &&
      (field.required || (field.importance === "HIGH" && !COMMON_GROUP.test(field.group))));
  const fields = (
    <Await loaded={checked}>
      {(form) => {
        const defined = new Map(form.fields.map((field) => [field.name, field]));
        const all = [
          ...defined.values(),
          ...Object.keys(initial)
            .filter((name) => !defined.has(name))
            .map(undefinedField),
        ].filter(
          (field) => field.visible && !field.name.endsWith(".converter.converter.type") && !(field.name in fixed),
        );
        const groups = Map.groupBy(
          all.filter((field) => !isMain(field)),
          (field) => field.group || "Other settings of this plugin",
        );
        return (
          <>
            {all.filter(isMain).map(input)}
            <div class="fields">
              <FormatField part="key" values={values} onChange={setValues} />
              <FormatField part="value" values={values} onChange={setValues} />
            </div>
            <div class="stack tight">
              {[...groups].map(([group, own]) => (
                <details key={group}>
                  <summary>
                    {group}{" "}
                    {submitted && own.some((field) => field.errors.length > 0) && (
                      <span class="danger">has errors</span>
                    )}
                  </summary>
                  <div class="stack">{own.map(input)}</div>
                </details>
              ))}
              <details>
                <summary>Settings that are not listed</summary>
                <TextField
                  label="One setting on each line"
                  rows={3}
                  placeholder="value.converter.schemas.enable=false"
                  value={more}
                  onChange={setMore}
                />
              </details>
            </div>
          </>
        );
      }}
    </Await>
  );
  return { fields, save, clear: () => setValues(initial) };
}

/** Sets the converter of keys or values by the name of a format. */
function FormatField({
  part,
  values,
  onChange,
}: {
  part: string;
  values: Settings;
  onChange: (values: Settings) => void;
}) {
  const classKey = `${part}.converter`;
  const schemasKey = `${classKey}.schemas.enable`;
  const given = values[classKey] ?? "";
  const known = Object.entries(FORMATS).find(
    ([, [converter, schemas]]) => converter === given && (!schemas || schemas === (values[schemasKey] || "true")),
  )?.[0];
  const choose = (name: string) => {
    const [converter, schemas = ""] = FORMATS[name] ?? [name];
    onChange({ ...values, [classKey]: converter, [schemasKey]: schemas });
  };
  return (
    <SelectField
      label={`Format of the ${part}s`}
      hint={given ? undefined : "Unless it was changed, the default is JSON with schema and payload."}
      options={[["", "The worker's default"], ...Object.keys(FORMATS), ...(given && !known ? [given] : [])]}
      value={known ?? given}
      onChange={choose}
    />
  );
}

function undefinedField(name: string): FormField {
  return {
    name,
    label: name,
    type: "STRING",
    group: "",
    importance: "LOW",
    required: false,
    visible: true,
    documentation: "",
    choices: [],
    errors: [],
  };
}

function SettingField(props: {
  field: FormField;
  showErrors: boolean;
  value: string;
  onChange: (value: string) => void;
}) {
  const { field, showErrors, ...binding } = props;
  const secret = field.type === "PASSWORD";
  const shared = {
    label: `${field.name}${field.required && field.defaultValue == null ? " (required)" : ""}`,
    hint:
      field.documentation.replace(/<\/?\w+\s*\/?>/g, "") +
      (secret ? " Settings are stored in a topic, so give a reference to the secret." : ""),
    error: showErrors ? field.errors.join(" ") : undefined,
    ...binding,
  };
  return field.type === "BOOLEAN" ? (
    <SelectField options={[["", `Default (${field.defaultValue})`], "true", "false"]} {...shared} />
  ) : (
    <TextField
      type={secret && !binding.value.startsWith("$") ? "password" : "text"}
      placeholder={field.defaultValue ?? ""}
      suggestions={field.choices.length > 0 ? field.choices : undefined}
      {...shared}
    />
  );
}
