// Runs SQL, and turns its responses into tables. See docs/reference/sql-rest-api.md.
import { call, request } from "../../api/client";
import { words } from "../../format";
import { elements } from "../../json";

export const ROWS_MAX = 1_000;
const REPORT_MS = 150;

/** The result of one statement. A null cell is SQL's NULL. */
export interface Result {
  title: string;
  columns: { name: string; type?: string }[];
  rows: (string | null)[][];
  /** With those that were dropped to keep `ROWS_MAX`. */
  rowCount: number;
  text?: string;
  warnings: string[];
}

export interface Field {
  name: string;
  schema: { sqlType: string };
  type?: string;
}

export interface Source {
  name: string;
  type: string;
  topic: string;
  fields: Field[];
}

export interface Query {
  id: string;
  state: string;
  queryType: string;
  queryString: string;
  error: string;
  sinkKafkaTopics: string[];
  tally: { rows: number; unreadable: number; failed: number; dropped: number };
}

/** What the SQL server returns for a statement. Which fields it has depends on the statement. */
export interface Entity {
  statementText?: string;
  message?: string;
  warnings?: { message: string }[];
  commandStatus?: { message: string };
  sourceDescription?: Source;
  sourceDescriptions?: Source[];
  queryDescription?: { fields: Field[]; executionPlan: string };
  queries?: Query[];
  functions?: { name: string }[];
}

type Properties = Record<string, string>;

export async function execute(sql: string, signal?: AbortSignal, properties?: Properties): Promise<Entity[]> {
  return (await call("POST /sql/statements", { sql, properties }, signal)).results as Entity[];
}

/** Runs the statements of a script in turn, and reports all results so far whenever they change. */
export async function runScript(
  script: string,
  initial: Properties,
  signal: AbortSignal,
  report: (results: Result[]) => void,
) {
  const properties = { ...initial };
  const results: Result[] = [];
  for (const sql of split(script)) {
    const [, name, value] = /^set\s+'([^']*)'\s*=\s*'([^']*)'\s*;$/i.exec(sql) ?? [];
    if (/^(select|print|with)\b|^\(/i.test(sql)) {
      results.push(await query(sql, properties, signal, (partial) => report([...results, partial])));
    } else {
      results.push(...(await execute(sql, signal, properties)).map(resultOf));
    }
    if (name && value !== undefined) properties[name] = value;
    report([...results]);
  }
}

/** The names of the topics, queries and connectors that a script destroys. */
export function destroyedBy(script: string, sources: Source[]): string[] {
  return split(script).flatMap((sql) => {
    const [, source] = /^drop\s+(?:stream|table)\s+(?:if\s+exists\b)?\s*(.*?)\s*delete\s+topic\s*;$/is.exec(sql) ?? [];
    const [, other] = /^(?:terminate|drop\s+connector(?:\s+if\s+exists)?)\b\s*(.*?)\s*;$/is.exec(sql) ?? [];
    const written = source ?? other;
    if (written === undefined) return [];
    const name = /^["`]/.test(written) ? written.slice(1, -1) : written.toUpperCase();
    return [(source && sources.find((one) => one.name === name)?.topic) || name];
  });
}

/** Splits at the semicolons outside of quotes, and drops comments. */
function split(script: string): string[] {
  const statements = [""];
  for (const token of script.match(/'[^']*'?|"[^"]*"?|`[^`]*`?|--.*|\/\*[\s\S]*?\*\/|[\s\S]/g) ?? []) {
    if (token === ";") statements.push("");
    else statements[statements.length - 1] += /^(--|\/\*)/.test(token) ? " " : token;
  }
  return statements.filter((sql) => sql.trim()).map((sql) => `${sql.trim()};`);
}

async function query(
  sql: string,
  properties: Properties,
  signal: AbortSignal,
  report: (result: Result) => void,
): Promise<Result> {
  const response = await request("POST /sql/query", { sql, properties }, signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  const result: Result = { title: sql, columns: [], rows: [], rowCount: 0, warnings: [] };
  const snapshot = () => ({ ...result, rows: result.rows.slice(-ROWS_MAX) });
  let changed = true;
  const timer = setInterval(() => {
    if (changed) report(snapshot());
    changed = false;
  }, REPORT_MS);
  try {
    let rest = "";
    for (let next = await reader?.read(); next && !next.done; next = await reader?.read()) {
      const lines = (rest + next.value).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines.filter(Boolean)) {
        addLine(result, line);
        changed = true;
      }
      result.rows = result.rows.slice(-ROWS_MAX);
    }
    return snapshot();
  } finally {
    clearInterval(timer);
    report(snapshot());
  }
}

function addLine(result: Result, line: string) {
  if (!line.startsWith("{")) {
    // PRINT has lines of text instead of arrays, and no header.
    if (result.columns.length === 0) result.columns = [{ name: "Record" }];
    result.rows.push(line.startsWith("[") ? elements(line).map(cellOf) : [line]);
    result.rowCount++;
    return;
  }
  const { columnNames, columnTypes, error_code, message, problem, tally } = JSON.parse(line);
  if (error_code) throw new Error(String(message));
  if (columnNames)
    result.columns = columnNames.map((name: string, index: number) => ({ name, type: columnTypes[index] }));
  if (problem) {
    result.warnings = [
      `Skipped a record of ${problem.topic}, partition ${problem.partition}, offset ${problem.offset}: ${problem.reason}`,
    ];
  }
  if (tally && problemsOf(tally))
    result.warnings = [...result.warnings, `Records with problems: ${problemsOf(tally)}.`];
}

export const problemsOf = (tally: Query["tally"]) =>
  (["unreadable", "failed", "dropped"] as const)
    .filter((kind) => tally[kind] > 0)
    .map((kind) => `${tally[kind]} ${kind}`)
    .join(", ");

const cellOf = (json: string): string | null =>
  json === "null" ? null : json.startsWith('"') ? JSON.parse(json) : json;

function resultOf(entity: Entity): Result {
  const { statementText = "", warnings = [], ...content } = entity;
  const described = entity.sourceDescription ?? entity.queryDescription;
  const items: unknown[] = described
    ? described.fields.map((field) => ({ column: field.name, type: field.schema.sqlType, role: field.type ?? "" }))
    : (Object.values(content).find(Array.isArray) ?? []);
  const objects = items.map(
    (item) => (typeof item === "object" && item ? item : { name: item }) as Record<string, unknown>,
  );
  const isFlat = (value: unknown): boolean =>
    Array.isArray(value) ? value.every(isFlat) : typeof value !== "object" || value === null;
  const names = Object.keys(objects[0] ?? {}).filter((name) => objects.every((object) => isFlat(object[name])));
  return {
    title: statementText,
    columns: names.map((name) => ({ name: words(name) })),
    rows: objects.map((object) => names.map((name) => String(object[name] ?? ""))),
    rowCount: objects.length,
    text: entity.commandStatus?.message ?? entity.queryDescription?.executionPlan ?? entity.message,
    warnings: warnings.map((warning) => warning.message),
  };
}

/** The name of a source or column as it is written in SQL. */
export const quoted = (name: string) => (/^[A-Z_][A-Z\d_]*$/.test(name) ? name.toLowerCase() : `\`${name}\``);
