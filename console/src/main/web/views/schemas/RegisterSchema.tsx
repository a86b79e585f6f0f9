import type { SchemaDetails, SchemaReference } from "#api";
import { call } from "../../api/client";
import { link, navigate } from "../../router";
import { FormDialog } from "../../ui/dialog";
import { SelectField, TextField, useFields } from "../../ui/form";

const FORMATS: Record<string, string> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

export const formatName = (type: string) => FORMATS[type] ?? type;

/** Registers a subject, or a version that begins as a copy of `base`. */
export function RegisterSchema({ subject, base }: { subject?: string; base?: SchemaDetails }) {
  const [values, bind] = useFields({
    subject: subject ?? "",
    type: base?.type ?? "AVRO",
    text: base?.text ?? "",
    references: base?.references.map((one) => `${one.name} ${one.subject} ${one.version}`).join("\n") ?? "",
  });
  const register = async () => {
    const name = values.subject.trim();
    const { id } = await call("POST /schemas/{subject}", {
      subject: name,
      type: values.type,
      text: values.text,
      references: parseReferences(values.references),
    });
    navigate(link(["schemas", name]));
    return `Registered as schema ${id}.`;
  };
  return (
    <FormDialog title={subject ? "New version" : "Register schema"} action="Register" onSubmit={register} wide>
      <div class="fields lead">
        <TextField
          label="Subject"
          placeholder="orders-value"
          required
          disabled={Boolean(subject)}
          {...bind("subject")}
        />
        <SelectField label="Format" options={Object.entries(FORMATS)} {...bind("type")} />
      </div>
      <TextField
        label="Schema"
        rows={16}
        hint="It is refused if it breaks the subject's compatibility rule."
        required
        {...bind("text")}
      />
      <details open={Boolean(base?.references.length)}>
        <summary>References</summary>
        <TextField
          label="On each line: name, subject and version"
          rows={2}
          placeholder="shop.Address address-value 1"
          {...bind("references")}
        />
      </details>
    </FormDialog>
  );
}

function parseReferences(text: string): SchemaReference[] {
  return text
    .split("\n")
    .filter((line) => line.trim())
    .map((line) => {
      const [, name, subject, version] = /^\s*(\S+)\s+(.+?)\s+(\d+)\s*$/.exec(line) ?? [];
      if (!name || !subject) throw new Error(`A reference needs a name, a subject and a version: ${line}`);
      return { name, subject, version: Number(version) };
    });
}
