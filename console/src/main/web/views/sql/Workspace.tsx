import { useEffect, useRef, useState } from "preact/hooks";
import { call, toError } from "../../api/client";
import { reloadAll, useLoad } from "../../api/load";
import { useUser } from "../../api/session";
import { plural } from "../../format";
import { setParams, useParams } from "../../router";
import { MODIFIER_KEY } from "../../shell/Sidebar";
import { Store } from "../../store";
import { Button, Segmented } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { Card } from "../../ui/Page";
import { Await, Empty, Failure, Notice } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import type { Catalogue, Editor } from "./editor";
import { destroyedBy, execute, quoted, type Result, ROWS_MAX, runScript, type Source } from "./statements";

/** The editor's text, which outlasts a visit to another view. */
const draft = new Store("");
/** The part of the draft that was run last, and so is in the link. */
const linkedStatement = new Store<string | undefined>(undefined);

interface Run {
  results: Result[];
  running: boolean;
  error?: Error;
}

export function Workspace() {
  const { text, dialog, start = "earliest" } = useParams();
  const { readOnly } = useUser();
  const catalogue = useLoad("sql catalogue", loadCatalogue, { refreshMs: 0 });
  const [run, setRun] = useState<Run>();
  const abort = useRef<AbortController>();
  const holder = useRef<HTMLDivElement>(null);
  const editor = useRef<Editor>();

  useEffect(() => {
    if (text && text !== linkedStatement.value) editor.current?.replace(text);
  }, [text]);

  const stop = () => {
    abort.current?.abort();
    setRun((before) => before && { ...before, running: false });
  };
  const [unconfirmed, setUnconfirmed] = useState<{ script: string; names: string }>();
  const runText = async () => {
    const script = editor.current?.chosenText().trim();
    if (!script) return;
    const names = readOnly ? "" : destroyedBy(script, catalogue.data?.sources ?? []).join(", ");
    if (!names) return runConfirmed(script);
    setUnconfirmed({ script, names });
    setParams({ dialog: "run" });
  };
  const runConfirmed = async (script: string) => {
    abort.current?.abort();
    abort.current = new AbortController();
    const { signal } = abort.current;
    const update = (change: Partial<Run>) => signal.aborted || setRun((before) => before && { ...before, ...change });
    setRun({ results: [], running: true });
    // A link shows the statement, and never runs it.
    linkedStatement.set(script);
    setParams({ text: script });
    try {
      await runScript(script, { "auto.offset.reset": start }, signal, (results) => update({ results }));
      update({ running: false });
    } catch (thrown) {
      update({ running: false, error: toError(thrown) });
    }
    if (/\b(create|drop|alter)\b/i.test(script)) reloadAll();
  };

  const latest = useRef({ runText, catalogue });
  latest.current = { runText, catalogue };
  useEffect(() => {
    import("./editor").then(
      ({ createEditor }) => {
        if (!holder.current) return;
        if (text !== undefined && text !== linkedStatement.value) draft.set(text);
        editor.current = createEditor(holder.current, {
          text: draft.value,
          catalogue: () => latest.current.catalogue.data,
          onChange: (changed) => draft.set(changed),
          onRun: () => latest.current.runText(),
        });
      },
      () =>
        setRun({ results: [], running: false, error: new Error("The editor could not be loaded. Reload the page.") }),
    );
    return () => {
      abort.current?.abort();
      editor.current?.destroy();
    };
  }, []);

  return (
    <div class="with-aside">
      <div class="stack">
        <Card>
          <div class="editor" ref={holder} />
          <div class="editor-bar">
            <Button kind="primary" icon={run?.running ? "stop" : "play"} onClick={run?.running ? stop : runText}>
              {run?.running ? "Stop" : "Run"}
            </Button>
            <span class="hint grow">
              <kbd>{MODIFIER_KEY} Enter</kbd>{" "}
              {readOnly && "This console only reads: SELECT, SHOW, DESCRIBE and EXPLAIN."}
            </span>
            <Segmented
              label="Where a query begins"
              value={start}
              options={{ earliest: "From the start", latest: "New records" }}
              onChange={(start) => setParams({ start })}
            />
          </div>
        </Card>
        <Output run={run} />
      </div>
      <Card title="Streams and tables">
        <Await loaded={catalogue}>
          {({ sources }) => <Sources sources={sources} onPick={(sql) => editor.current?.replace(sql)} />}
        </Await>
      </Card>
      {dialog === "run" && unconfirmed && (
        <FormDialog
          title="Run a destructive statement"
          action="Run"
          confirm={unconfirmed.names}
          onSubmit={async () => {
            void runConfirmed(unconfirmed.script);
            return "The script was sent.";
          }}
        >
          <p>
            This deletes <b>{unconfirmed.names}</b> for good.
          </p>
        </FormDialog>
      )}
    </div>
  );
}

async function loadCatalogue(signal: AbortSignal): Promise<Catalogue> {
  const show = async (what: string) => (await execute(`SHOW ${what};`, signal))[0];
  const [streams, tables, functions, { topics }] = await Promise.all([
    show("STREAMS EXTENDED"),
    show("TABLES EXTENDED"),
    show("FUNCTIONS"),
    call("GET /topics", {}, signal),
  ]);
  return {
    sources: [streams, tables].flatMap((entity) => entity?.sourceDescriptions ?? []),
    functions: functions?.functions?.map((one) => one.name) ?? [],
    topics: topics.filter((topic) => !topic.internal).map((topic) => topic.name),
  };
}

function Sources({ sources, onPick }: { sources: Source[]; onPick: (sql: string) => void }) {
  if (sources.length === 0) {
    return (
      <Empty title="None yet">
        Select from a topic by its name, or declare one with <code>CREATE STREAM</code>.
      </Empty>
    );
  }
  return (
    <div class="sources">
      {sources.map(({ name, type, fields }) => (
        <details key={name} open={sources.length <= 3}>
          <summary>
            <b class="truncate">{quoted(name)}</b>
            <span class="hint">{type.toLowerCase()}</span>
          </summary>
          <dl>
            {fields.map((field) => (
              <div key={field.name}>
                <dt class="mono truncate">{quoted(field.name)}</dt>
                <dd class="hint truncate">{`${field.type === "KEY" ? "key · " : ""}${field.schema.sqlType.toLowerCase()}`}</dd>
              </div>
            ))}
          </dl>
          <Button
            aria-label={`Write a query of ${quoted(name)}`}
            onClick={() => onPick(`SELECT * FROM ${quoted(name)} EMIT CHANGES;`)}
          >
            Write a query
          </Button>
        </details>
      ))}
    </div>
  );
}

function Output({ run }: { run?: Run }) {
  if (!run) {
    return (
      <Card>
        <Empty icon="sql" title="Run a statement to see its rows">
          End a query with <code>EMIT CHANGES</code> to follow new rows. <kbd>Ctrl Space</kbd> completes names.
        </Empty>
      </Card>
    );
  }
  const { results, running, error } = run;
  return (
    <>
      <span class={results.length > 0 || error ? "visually-hidden" : "hint"} role="status">
        {running ? "The statement is running." : "The statement has ended."}
      </span>
      {error && <Failure error={error} />}
      {results.map((result, index) => (
        <ResultCard
          key={index}
          result={result}
          number={results.length > 1 ? index + 1 : undefined}
          live={running && index === results.length - 1}
        />
      ))}
    </>
  );
}

function ResultCard({ result, number, live }: { result: Result; number?: number; live: boolean }) {
  const { rows, rowCount, text } = result;
  const follows = /\bemit\s+(changes|final)\b|^print\b/i.test(result.title);
  const numbered = rows.map((cells, index) => ({ cells, number: rowCount - rows.length + index + 1 }));
  const columns: Column<(typeof numbered)[number]>[] = result.columns.map(({ name, type = "" }, index) => ({
    title: name,
    kind: /^(BIGINT|INT|DOUBLE|DECIMAL)/.test(type) ? "number" : undefined,
    cell: ({ cells }) => <span class="mono">{cells[index] ?? <span class="faint">NULL</span>}</span>,
  }));
  const title = number ? `Result ${number}` : "Result";
  const note = [
    plural(rowCount, "row"),
    rowCount > ROWS_MAX && `the last ${plural(ROWS_MAX, "row")} are kept`,
    follows && "newest first",
  ]
    .filter(Boolean)
    .join(" · ");
  return (
    <Card title={title} note={columns.length > 0 && note} actions={live && <span class="state good">Running</span>}>
      {result.warnings.map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      {text && <pre class="code">{text}</pre>}
      {rows.length > 0 ? (
        <Table
          label={title}
          rows={follows ? numbered.reverse() : numbered}
          rowKey={(row) => row.number}
          columns={columns}
        />
      ) : (
        !text && (
          <p class="padded muted">{live ? "Waiting for rows." : "The statement has run, and returned no rows."}</p>
        )
      )}
    </Card>
  );
}
