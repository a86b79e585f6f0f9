import { useMemo, useState } from "preact/hooks";
import type { Data, RecordQuery, TopicDetails, TopicRecord } from "#api";
import { changes } from "../../api/load";
import { bytes, count, percent, plural, timestamp } from "../../format";
import { link, linkWith, useParams } from "../../router";
import { Badge, Coloured, Meter } from "../../ui/content";
import { Action, Button } from "../../ui/controls";
import { numberOrUndefined } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Empty, Failure, Loading, Notice } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { RecordDrawer } from "./RecordDrawer";
import { SearchForm } from "./SearchForm";
import { isSearch, LIVE_RECORDS_MAX, placeOf, type Scan, useFormats, useScan } from "./scan";

const EXCERPT_LENGTH = 240;

export function Records({ topic }: { topic: TopicDetails }) {
  const params = useParams();
  const order = params.order === "OLDEST" || params.order === "LIVE" ? params.order : "NEWEST";
  const live = order === "LIVE";
  const query: RecordQuery = {
    order,
    text: params.text,
    field: params.field,
    where: params.where,
    key: params.key,
    ...useFormats(),
    partition: numberOrUndefined(params.partition),
    offset: live ? undefined : numberOrUndefined(params.offset),
    time: live ? undefined : params.time,
    uncommitted: params.uncommitted ? true : undefined,
  };
  const [searches, setSearches] = useState(0);
  const changed = changes.use();
  const { scan, stop, more } = useScan(topic.name, query, searches + (live ? 0 : changed));
  const columns = useMemo(() => columnsFor(query.text), [query.text]);
  const unfinished = !scan.running && !live && scan.remainingOffsets > 0;
  return (
    <>
      <SearchForm topic={topic} query={query} onSearch={() => setSearches(searches + 1)} />
      {scan.error && <Failure error={scan.error} />}
      {scan.offlinePartitions.length > 0 && (
        <Notice tone="warning">
          Offline partitions are left out: {scan.offlinePartitions.join(", ")}. The <a href="#/overview">overview</a>{" "}
          says what to do.
        </Notice>
      )}
      {scan.openTransactionPartitions.length > 0 && query.order !== "LIVE" && (
        <Notice tone="warning">
          This list and its exports end before an <a href="#/transactions">open transaction</a> in these partitions:{" "}
          {scan.openTransactionPartitions.join(", ")}.
        </Notice>
      )}
      {(!scan.error || scan.records.length > 0) && (
        <Card>
          <Progress scan={scan} query={query} stop={stop} more={more} />
          <Table
            label="Records"
            rows={scan.records}
            rowKey={placeOf}
            columns={columns}
            linked
            whole
            empty={<NoRecords topic={topic} scan={scan} query={query} />}
          />
          {scan.records.length > 0 && !live && scan.remainingOffsets > 0 && (
            <div class="card-foot">
              <Button busy={!unfinished} onClick={more}>
                Show more
              </Button>
            </div>
          )}
        </Card>
      )}
      {params.dialog === "record" && params.item && <RecordDrawer topic={topic} place={params.item} />}
    </>
  );
}

function Progress({ scan, query, stop, more }: { scan: Scan; query: RecordQuery; stop: () => void; more: () => void }) {
  const { running, records, scannedOffsets, remainingOffsets } = scan;
  const live = query.order === "LIVE";
  const search = isSearch(query) && !live;
  const total = scannedOffsets + remainingOffsets;
  const share = scannedOffsets / total || 0;
  const found = search ? `${plural(records.length, "record")} found` : plural(records.length, "record");
  return (
    <div class="progress">
      <b role="status">
        {live ? (
          <span class={running ? "state good" : "state"}>{running ? "Live" : "Paused"}</span>
        ) : running ? (
          search ? (
            "Searching"
          ) : (
            "Reading"
          )
        ) : (
          found
        )}
      </b>
      <span class="hint grow">
        {live &&
          `${records.length === LIVE_RECORDS_MAX ? "The latest " : ""}${found}${scan.skipped ? "; some were skipped to keep up" : ""}`}
        {search && `${count(scannedOffsets)} of ${count(total)} offsets searched · ${bytes(scan.scannedBytes)}`}
        {!live &&
          !search &&
          remainingOffsets > 0 &&
          `up to ${count(remainingOffsets)} ${query.order === "OLDEST" ? "newer" : "older"} ones`}
      </span>
      {search && remainingOffsets > 0 && <Meter share={share}>{percent(share)}</Meter>}
      {(live || (search && (running || remainingOffsets > 0))) && (
        <Button icon={running ? (live ? "pause" : "stop") : "play"} onClick={running ? stop : more}>
          {running ? (live ? "Pause" : "Stop") : "Continue"}
        </Button>
      )}
    </div>
  );
}

function NoRecords({ topic, scan, query }: { topic: TopicDetails; scan: Scan; query: RecordQuery }) {
  if (query.order === "LIVE") {
    return (
      <Empty icon="overview" title="Waiting for records">
        New records appear here as they are written.
      </Empty>
    );
  }
  if (scan.running) return <Loading />;
  if (scan.remainingOffsets > 0 || !scan.cursor) {
    return (
      <Empty icon="search" title="Nothing found so far">
        Continue the search, or narrow it by partition or time.
      </Empty>
    );
  }
  if (isSearch(query) || query.time || query.offset != null || query.partition != null) {
    const clear = (
      <a class="button" href={link(["topics", topic.name])}>
        Clear the search
      </a>
    );
    return (
      <Empty icon="search" title="No record matches" action={clear}>
        Try fewer conditions. A key, and the value of a field, must match as a whole.
      </Empty>
    );
  }
  const send = (
    <Action opens={{ dialog: "send" }} needs="WRITE" permissions={topic.permissions}>
      Send the first record
    </Action>
  );
  return (
    <Empty icon="topic" title="This topic has no records" action={send}>
      Send one from here, or point a producer at this topic.
    </Empty>
  );
}

function columnsFor(wanted: string | null | undefined): Column<TopicRecord>[] {
  return [
    {
      title: "Time",
      cell: (record) => {
        const time = timestamp(record.timestampMs);
        const at = time.indexOf(" ") + 1;
        return (
          <a class="plain" href={linkWith({ dialog: "record", item: placeOf(record) })}>
            <span class="faint minor">{time.slice(0, at)}</span>
            {time.slice(at)}
          </a>
        );
      },
    },
    { title: "Partition", kind: "number", minor: true, cell: (record) => record.partition },
    { title: "Offset", kind: "number", minor: true, cell: (record) => count(record.offset) },
    {
      title: "Key",
      minor: true,
      cell: ({ key }) => (
        <span class="record-key">
          {key ? <Excerpt data={key} wanted={wanted} /> : <span class="faint">No key</span>}
        </span>
      ),
    },
    {
      title: "Value",
      kind: "main",
      cell: ({ value, problem }) =>
        value ? (
          <Excerpt data={value} wanted={wanted} />
        ) : (
          <Badge tone={problem ? "warning" : "neutral"}>{problem ? "Too large to show" : "Tombstone"}</Badge>
        ),
    },
  ];
}

/** The beginning of a text, or the part that a search has found. */
function Excerpt({ data, wanted }: { data: Data; wanted?: string | null }) {
  const text = (data.formatted ?? data.text).replace(/\s*[\r\n]\s*/g, " ");
  const at = wanted ? text.toLowerCase().indexOf(wanted.toLowerCase()) : -1;
  const json = /^[{[]/.test(text);
  if (at < 0 || !wanted) {
    return (
      <span class="mono">
        {data.encoding === "BASE64" && !data.formatted && <Badge>Base64</Badge>}{" "}
        <Coloured text={text.slice(0, EXCERPT_LENGTH)} json={json} />
      </span>
    );
  }
  const end = at + wanted.length;
  return (
    <span class="mono excerpt">
      <span>
        <bdi>{text.slice(Math.max(0, at - EXCERPT_LENGTH), at)}</bdi>
      </span>
      <mark>{text.slice(at, end)}</mark>
      <span>{text.slice(end, end + EXCERPT_LENGTH)}</span>
    </span>
  );
}
