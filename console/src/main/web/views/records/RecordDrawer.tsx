import type { Data, TopicDetails, TopicRecord } from "#api";
import { ago, bytes, count, timestamp } from "../../format";
import { indented } from "../../json";
import { link } from "../../router";
import { Code, Facts } from "../../ui/content";
import { Action, CopyButton } from "../../ui/controls";
import { closeDialog, DialogHead, Modal } from "../../ui/dialog";
import { Card } from "../../ui/Page";
import { Await, Notice } from "../../ui/states";
import { useFormats, useRecord } from "./scan";

export function RecordDrawer({ topic, place }: { topic: TopicDetails; place: string }) {
  const loaded = useRecord(topic.name, place, useFormats());
  return (
    <Modal label="Record" class="drawer" onClose={closeDialog} dismissible>
      <DialogHead title="Record" onClose={closeDialog}>
        <Action icon="edit" opens={{ dialog: "send" }} needs="WRITE" permissions={topic.permissions}>
          Send an edited copy
        </Action>
      </DialogHead>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <div class="dialog-body stack" tabIndex={0}>
        <Await loaded={loaded}>{(record) => <Content topic={topic.name} record={record} />}</Await>
      </div>
    </Modal>
  );
}

function Content({ topic, record }: { topic: string; record: TopicRecord }) {
  const { key, value, headers, timestampMs } = record;
  return (
    <>
      <Facts
        facts={[
          [
            "Time",
            `${timestamp(timestampMs)}${timestampMs > 0 && timestampMs < Date.now() ? ` (${ago(timestampMs)})` : ""}`,
          ],
          ["Partition", record.partition],
          ["Offset", count(record.offset)],
        ]}
      />
      {record.problem && <Notice tone="warning">{record.problem}</Notice>}
      <Part title="Key" data={key} absent="This record has no key." />
      {key?.text && !key.truncated && (
        <a href={link(["topics", topic], { key: key.text })}>All records with this key</a>
      )}
      {!record.problem && <Part title="Value" data={value} absent="This record is a tombstone: it has no value." />}
      {headers.length > 0 && (
        <Card title="Headers">
          <dl class="facts mono padded">
            {headers.map(({ name, value }, index) => (
              <div key={index}>
                <dt>{name}</dt>
                <dd>
                  {value?.text ?? <span class="faint">No value</span>}
                  {value?.encoding === "BASE64" && <span class="faint"> (Base64)</span>}
                </dd>
              </div>
            ))}
          </dl>
        </Card>
      )}
    </>
  );
}

function Part({ title, data, absent }: { title: string; data?: Data | null; absent: string }) {
  if (!data) {
    return (
      <Card title={title}>
        <p class="padded muted">{absent}</p>
      </Card>
    );
  }
  const encoding =
    data.encoding === "SCHEMA"
      ? `schema ${data.schemaId}`
      : data.encoding === "BASE64"
        ? "binary, shown as Base64"
        : "text";
  const note = [bytes(data.bytes ?? 0), encoding, data.message, data.truncated && "only the beginning is shown"]
    .filter(Boolean)
    .join(" · ");
  return (
    <Card title={title} note={note} actions={<CopyButton text={data.text} label={`Copy the ${title.toLowerCase()}`} />}>
      {data.problem && <Notice tone="warning">{data.problem}</Notice>}
      {data.formatted && <Code text={data.formatted} />}
      <Code text={indented(data.text)} />
    </Card>
  );
}
