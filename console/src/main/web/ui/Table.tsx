import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { setParams, useParams } from "../router";
import { Icon } from "./Icon";

/** A longer table scrolls by itself, and has only the rows near its viewport in the document. */
const RENDERED_MAX = 100;
const ROWS_ABOVE = 20;
/** As in the style sheet. */
const ROW_HEIGHT_PX = 38;

const collator = new Intl.Collator("en", { numeric: true });

export interface Column<T> {
  title: string;
  cell: (row: T) => ComponentChildren;
  /** Makes the column sortable. Numbers are sorted from the largest. */
  sort?: (row: T) => string | number;
  /** `main` takes the spare width and cuts off its text; `text` takes it and wraps. */
  kind?: "main" | "text" | "number" | "actions";
  /** Left out in a narrow window. */
  minor?: boolean;
}

interface Props<T> {
  label: string;
  rows: T[];
  columns: Column<T>[];
  rowKey: (row: T) => string | number;
  /** The title of the column to sort by, unless the parameter `sort` names another. */
  sortedBy?: string;
  /** Whether a click anywhere in a row follows its first link. */
  linked?: boolean;
  /** Whether to render all rows, for a list that the user extends page by page. */
  whole?: boolean;
  empty?: ComponentChildren;
}

export function Table<T>({ label, rows, columns, rowKey, sortedBy, linked, whole, empty }: Props<T>) {
  const { sort = sortedBy, reverse } = useParams();
  const [scrolledRows, setScrolledRows] = useState(0);
  const sorting = columns.find((column) => column.sort && column.title === sort);
  const descending = (sorting?.kind === "number") !== Boolean(reverse);
  const sorted = useMemo(() => sortRows(rows, sorting?.sort, descending), [rows, sorting?.title, descending]);
  if (rows.length === 0 && empty) return <>{empty}</>;

  // Rows whose text wraps have no fixed height.
  const windowed = !whole && rows.length > RENDERED_MAX && !columns.some((column) => column.kind === "text");
  const first = windowed ? Math.max(0, Math.min(scrolledRows - ROWS_ABOVE, rows.length - RENDERED_MAX)) : 0;
  const shown = windowed ? sorted.slice(first, first + RENDERED_MAX) : sorted;
  return (
    <section
      class={windowed ? "table windowed" : "table"}
      aria-label={`${label} table`}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
      tabIndex={0}
      onScroll={(event) => setScrolledRows(Math.floor(event.currentTarget.scrollTop / ROW_HEIGHT_PX / 10) * 10)}
    >
      <table aria-label={label} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map((column) => (
              <th
                key={column.title}
                scope="col"
                class={classOf(column)}
                aria-sort={column === sorting ? (descending ? "descending" : "ascending") : undefined}
              >
                {column.sort ? (
                  <button
                    type="button"
                    onClick={() =>
                      setParams({ sort: column.title, reverse: column === sorting && !reverse ? 1 : null })
                    }
                  >
                    {column.title}
                    <Icon name="down" />
                  </button>
                ) : (
                  <span class={column.kind === "actions" ? "visually-hidden" : ""}>{column.title}</span>
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody class={linked ? "linked" : ""}>
          <Spacer rows={first} />
          {shown.map((row, index) => (
            <tr key={rowKey(row)} aria-rowindex={first + index + 2} onClick={linked ? followFirstLink : undefined}>
              {columns.map((column) => (
                <td key={column.title} class={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
          <Spacer rows={rows.length - first - shown.length} />
        </tbody>
      </table>
    </section>
  );
}

function Spacer({ rows }: { rows: number }) {
  // biome-ignore lint/a11y/noAriaHiddenOnFocusable: a row without cells takes no focus
  return rows > 0 ? <tr aria-hidden="true" style={{ height: rows * ROW_HEIGHT_PX }} /> : null;
}

const classOf = <T,>(column: Column<T>) => `${column.kind ?? ""} ${column.minor ? "minor" : ""}`;

function sortRows<T>(rows: T[], value: Column<T>["sort"], descending: boolean): T[] {
  if (!value) return rows;
  const sign = descending ? -1 : 1;
  return rows
    .map((row) => ({ row, by: value(row) }))
    .sort((a, b) => sign * (typeof a.by === "number" ? a.by - Number(b.by) : collator.compare(a.by, String(b.by))))
    .map(({ row }) => row);
}

function followFirstLink(event: MouseEvent) {
  if ((event.target as Element).closest("a, button") || getSelection()?.toString()) return;
  const anchor = (event.currentTarget as Element).querySelector("a");
  anchor?.focus({ preventScroll: true });
  anchor?.click();
}
