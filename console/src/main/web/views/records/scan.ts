// Reads a topic page by page. The broker keeps no state, so a scan stops by not asking again.
import { useEffect, useRef, useState } from "preact/hooks";
import type { RecordQuery, TopicRecord } from "#api";
import { call, hasStatus, toError } from "../../api/client";
import { type Loaded, pause, useLoad } from "../../api/load";
import { useParams } from "../../router";

const PAGE_RECORDS = 50;
export const LIVE_RECORDS_MAX = 200;
const LIVE_POLL_MS = 500;
const LIVE_RETRY_MS = 2_000;

export const FORMATS = ["LONG", "INT", "DOUBLE", "HEX"] as const;

type Formats = Pick<RecordQuery, "keyFormat" | "valueFormat">;

/** How the address wants binary data to be shown. */
export function useFormats(): Formats {
  const { keyFormat, valueFormat } = useParams();
  return {
    keyFormat: FORMATS.find((one) => one === keyFormat),
    valueFormat: FORMATS.find((one) => one === valueFormat),
  };
}

export interface Scan {
  records: TopicRecord[];
  running: boolean;
  cursor?: string;
  scannedOffsets: number;
  scannedBytes: number;
  remainingOffsets: number;
  offlinePartitions: number[];
  openTransactionPartitions: number[];
  /** Whether a live scan has jumped ahead, because records arrive faster than they can be shown. */
  skipped?: boolean;
  error?: Error;
}

const START: Scan = {
  records: [],
  running: true,
  scannedOffsets: 0,
  scannedBytes: 0,
  remainingOffsets: 0,
  offlinePartitions: [],
  openTransactionPartitions: [],
};

export const isSearch = (query: RecordQuery) => Boolean(query.text || query.field || query.where || query.key);

/** Begins again when the query or the generation changes. */
export function useScan(topic: string, query: RecordQuery, generation: number) {
  const [scan, setScan] = useState(START);
  const abort = useRef<AbortController>();
  const resume = (from: Scan) => {
    abort.current?.abort();
    abort.current = new AbortController();
    void read(topic, query, from, abort.current.signal, setScan);
  };
  useEffect(() => {
    resume(START);
    return () => abort.current?.abort();
  }, [topic, JSON.stringify(query), generation]);
  const stop = () => {
    abort.current?.abort();
    setScan((before) => ({ ...before, running: false }));
  };
  return { scan, stop, more: () => resume(scan) };
}

async function read(topic: string, query: RecordQuery, from: Scan, signal: AbortSignal, report: (scan: Scan) => void) {
  const live = query.order === "LIVE";
  const filtered = isSearch(query);
  const wanted = from.records.length + PAGE_RECORDS;
  let scan: Scan = { ...from, running: true, error: undefined };
  report(scan);
  try {
    while (scan.running) {
      const limit = live ? LIVE_RECORDS_MAX : wanted - scan.records.length;
      const page = await call(
        "POST /topics/{topic}/records/search",
        { topic, ...query, limit, cursor: scan.cursor },
        signal,
      );
      if (signal.aborted) return;
      const full = page.records.length >= limit;
      // A search must not miss a match, so only a plain view jumps ahead.
      const jump = live && full && !filtered && page.remainingOffsets > LIVE_RECORDS_MAX;
      const records = live
        ? [...page.records.reverse(), ...scan.records].slice(0, LIVE_RECORDS_MAX)
        : [...scan.records, ...page.records];
      scan = {
        ...page,
        records,
        cursor: jump ? undefined : page.cursor,
        skipped: scan.skipped || jump,
        running: live || (!full && page.remainingOffsets > 0),
        scannedOffsets: scan.scannedOffsets + page.scannedOffsets,
        scannedBytes: scan.scannedBytes + page.scannedBytes,
      };
      report(scan);
      const idle = page.scannedOffsets === 0 || (live && (full || page.remainingOffsets === 0));
      if (scan.running && idle && !(await pause(LIVE_POLL_MS, signal))) return;
    }
  } catch (thrown) {
    if (signal.aborted) return;
    const error = toError(thrown);
    const retries = live && (hasStatus(error, 0) || hasStatus(error, 503));
    report({ ...scan, running: retries, error });
    if (retries && (await pause(LIVE_RETRY_MS, signal))) void read(topic, query, scan, signal, report);
  }
}

/** A record's place in its topic, as it appears in links. */
export const placeOf = (record: TopicRecord) => `${record.partition}-${record.offset}`;

/** Reads one record with its whole texts. A list has only their beginnings. */
export function useRecord(topic: string, place: string | undefined, formats: Formats = {}): Loaded<TopicRecord> {
  const load = async (signal: AbortSignal) => {
    const [partition, offset] = (place ?? "").split("-").map(Number);
    const query = { topic, partition, offset, order: "OLDEST", limit: 1, full: true, uncommitted: true } as const;
    const [record] = (await call("POST /topics/{topic}/records/search", { ...query, ...formats }, signal)).records;
    if (record && placeOf(record) === place) return record;
    throw new Error("There is no record at this offset. Retention or compaction may have deleted it.");
  };
  return useLoad(`record ${topic} ${place} ${JSON.stringify(formats)}`, load, {
    enabled: place !== undefined,
    refreshMs: 0,
  });
}
