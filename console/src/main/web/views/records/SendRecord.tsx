import { useState } from "preact/hooks";
import type { Data, RecordHeader, TopicDetails, TopicRecord } from "#api";
import { call } from "../../api/client";
import { useApi } from "../../api/load";
import { count } from "../../format";
import { indented } from "../../json";

import { Button, IconButton } from "../../ui/controls";
import { closeDialog, DialogHead, FormDialog, Modal } from "../../ui/dialog";
import { numberOrUndefined, SelectField, TextField } from "../../ui/form";
import { Await, Notice } from "../../ui/states";
import { useRecord } from "./scan";

type Draft = Omit<Data, "encoding"> & { encoding: NonNullable<Data["encoding"]> | "NONE" };

/** `copyOf` is the place of a record to begin with. */
export function SendRecord({ topic, copyOf }: { topic: TopicDetails; copyOf?: string }) {
  const original = useRecord(topic.name, copyOf);
  const schemas = useApi("GET /schemas", {}, { refreshMs: 0 });
  if (original.error) {
    return (
      <Modal label="Send an edited copy" onClose={closeDialog}>
        <DialogHead title="Send an edited copy" onClose={closeDialog} />
        <div class="dialog-body">
          <Await loaded={original}>{() => null}</Await>
        </div>
      </Modal>
    );
  }
  if ((copyOf && !original.data) || !(schemas.data || schemas.error)) return null;
  return (
    <Form
      topic={topic}
      original={original.data}
      subjects={schemas.data?.subjects.map((subject) => subject.name) ?? []}
    />
  );
}

function Form({ topic, original, subjects }: { topic: TopicDetails; original?: TopicRecord; subjects: string[] }) {
  const initial = (part: "key" | "value"): Draft =>
    original
      ? draftOf(original[part])
      : { text: "", encoding: subjects.includes(`${topic.name}-${part}`) ? "SCHEMA" : "TEXT" };
  const [key, setKey] = useState(initial("key"));
  const [value, setValue] = useState(initial("value"));
  const [headers, setHeaders] = useState(original?.headers ?? []);
  const [partition, setPartition] = useState("");
  // The original's producer may have used another partitioner, and a key must stay in its partition.
  const sameKey = key.text === initial("key").text && key.encoding === initial("key").encoding;
  const defaultPartition = sameKey ? original?.partition : undefined;
  const incomplete =
    Boolean(original?.problem) ||
    [key, value, ...headers.map((header) => header.value)].some((data) => data?.truncated);

  const keyData = (): Data | null => {
    if (sameKey && key.stored) return { text: key.stored, encoding: "BASE64" };
    // An empty field means no key, unless the original has an empty key.
    return key.text === "" && original?.key?.text !== "" ? null : dataOf(key, original?.key);
  };
  const send = async (_confirm: string, force: boolean) => {
    const record = {
      partition: numberOrUndefined(partition) ?? defaultPartition,
      key: keyData(),
      value: dataOf(value, original?.value),
      headers: headers.filter((header) => header.name || header.value?.text),
    };
    const sent = await call("POST /topics/{topic}/records", { topic: topic.name, records: [record], force });
    const [receipt] = sent.records;

    return `Sent to partition ${receipt?.partition} at offset ${count(receipt?.offset ?? 0)}.`;
  };
  return (
    <FormDialog
      title={original ? "Send an edited copy" : "Send record"}
      action="Send"
      onSubmit={send}
      disabled={incomplete}
      wide
    >
      {incomplete && (
        <Notice tone="warning">This record is too large to be read whole, so it can't be copied here.</Notice>
      )}
      <div class="fields lead">
        <TextField
          label="Key"
          placeholder="No key"
          disabled={key.encoding === "NONE"}
          value={key.text}
          onChange={(text) => setKey({ ...key, text })}
          rows={initial("key").text.includes("\n") ? 3 : undefined}
        />
        <Encoding label="Key format" none="No key" draft={key} onChange={setKey} />
      </div>
      <div class="fields lead">
        <TextField
          label="Value"
          rows={10}
          hint={
            value.encoding === "SCHEMA" &&
            `JSON, which is encoded with ${value.schemaId ? `schema ${value.schemaId}` : `the latest schema of ${topic.name}-value`}.`
          }
          disabled={value.encoding === "NONE"}
          value={value.text}
          onChange={(text) => setValue({ ...value, text })}
        />
        <div class="stack">
          <Encoding label="Value format" none="Tombstone" draft={value} onChange={setValue} />
          <TextField
            label="Partition"
            type="number"
            min={0}
            max={topic.partitions.length - 1}
            placeholder={String(defaultPartition ?? "By key")}
            value={partition}
            onChange={setPartition}
          />
        </div>
      </div>
      <Headers headers={headers} onChange={setHeaders} />
    </FormDialog>
  );
}

/** Plain text keeps its spacing, since that is part of the record. */
function draftOf(data: Data | null | undefined): Draft {
  if (!data) return { text: "", encoding: "NONE" };
  return {
    ...data,
    encoding: data.encoding ?? "TEXT",
    text: data.encoding === "SCHEMA" ? indented(data.text) : data.text,
  };
}

function dataOf({ text, encoding, schemaId, message }: Draft, original?: Data | null): Data | null {
  if (encoding === "NONE") return null;
  if (encoding === "SCHEMA") return { text, encoding, schemaId, message };
  // A text area turns each CRLF into LF.
  const hasOnlyCrlf = original?.text.includes("\r\n") && !/(?<!\r)\n/.test(original.text);
  return { text: hasOnlyCrlf ? text.replace(/\r?\n/g, "\r\n") : text, encoding };
}

function Encoding(props: { label: string; none: string; draft: Draft; onChange: (draft: Draft) => void }) {
  return (
    <SelectField
      label={props.label}
      value={props.draft.encoding}
      onChange={(encoding) => props.onChange({ ...props.draft, encoding: encoding as Draft["encoding"] })}
      options={[
        ["TEXT", "Text"],
        ["SCHEMA", "By schema"],
        ["BASE64", "Base64"],
        ["NONE", props.none],
      ]}
    />
  );
}

function Headers({ headers, onChange }: { headers: RecordHeader[]; onChange: (headers: RecordHeader[]) => void }) {
  return (
    <>
      {headers.map((header, index) => (
        <div key={index} class="fields removable">
          <TextField
            label={`Header ${index + 1}`}
            value={header.name}
            onChange={(name) => onChange(headers.with(index, { ...header, name }))}
          />
          <TextField
            label={`Value of header ${index + 1}${header.value?.encoding === "BASE64" ? " (Base64)" : ""}`}
            value={header.value?.text ?? ""}
            onChange={(text) => onChange(headers.with(index, { ...header, value: { ...header.value, text } }))}
          />
          <IconButton
            icon="trash"
            label={`Remove header ${index + 1}`}
            onClick={() => onChange(headers.toSpliced(index, 1))}
          />
        </div>
      ))}
      <div>
        <Button icon="plus" onClick={() => onChange([...headers, { name: "", value: { text: "" } }])}>
          Add header
        </Button>
      </div>
    </>
  );
}
