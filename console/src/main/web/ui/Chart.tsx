import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock, max, optional } from "../format";
import { setParams, useParams } from "../router";
import { theme } from "../shell/theme";
import { Segmented } from "./controls";

const PERIODS = { "15m": 15, "1h": 60, "6h": 360, "24h": 1440 };
const SERIES_COLOURS = ["--accent-mark", "--series-2"];

/** Steps of an axis of seconds, so that its labels are whole minutes or hours. */
export const SECOND_STEPS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800].concat(
  [1, 2, 3, 6, 12, 24, 48, 120, 240, 720, 2400, 24_000].map((hours) => hours * 3600),
);

export const BYTE_STEPS = Array.from({ length: 48 }, (_, power) => 2 ** power);

function usePeriod(): keyof typeof PERIODS {
  const { period = "" } = useParams();
  return Object.hasOwn(PERIODS, period) ? (period as keyof typeof PERIODS) : "1h";
}

/** How far the view's charts reach back. */
export const useMinutes = () => PERIODS[usePeriod()];

export function PeriodSwitch() {
  const options = { "15m": "15 min", "1h": "1 h", "6h": "6 h", "24h": "24 h" };
  return (
    <Segmented
      label="Period of the charts"
      value={usePeriod()}
      options={options}
      onChange={(period) => setParams({ period })}
    />
  );
}

interface Props<T> {
  title: string;
  samples: T[];
  series: { label: string; value: (sample: T) => number | null | undefined }[];
  format: (value: number) => string;
  steps?: number[];
  height?: number;
  note?: string;
  /** A level to mark, if the values come near it. */
  limit?: { label: string; value: number };
  onPick?: (atMs: number) => void;
}

/** Values over time. The legend shows the latest, or those under the pointer. */
export function Chart<T extends { atMs: number }>(props: Props<T>) {
  const { title, samples, series, format, height = 168 } = props;
  const holder = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  const latest = useRef(props);
  latest.current = props;
  const [pointed, setPointed] = useState<number | null>(null);
  const drawable = samples.length > 1;
  const data = (): uPlot.AlignedData => [
    samples.map((sample) => sample.atMs),
    ...series.map(({ value }) => samples.map((sample) => value(sample) ?? null)),
  ];

  useLayoutEffect(() => {
    const element = holder.current;
    if (!element) return;
    const created = new uPlot(
      { ...options(() => latest.current, setPointed), width: element.clientWidth, height },
      data(),
      element,
    );
    created.over.addEventListener("click", () =>
      latest.current.onPick?.(created.posToVal(created.cursor.left ?? 0, "x")),
    );
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
      plot.current = undefined;
    };
  }, [drawable, theme.use()]);
  useEffect(() => plot.current?.setData(data()), [samples]);

  const shown = samples[pointed ?? samples.length - 1];
  const peaks = series.map(
    ({ label, value }) => `${label} peaks at ${format(max(samples, (sample) => value(sample) ?? 0))}`,
  );
  return (
    <section class="card chart">
      <div class="chart-head">
        <h2>{title}</h2>
        <span class="hint">{pointed !== null && shown ? clock(shown.atMs) : props.note}</span>
        {series.map(({ label, value }, index) => (
          <span key={label} class="legend" style={{ "--colour": `var(${SERIES_COLOURS[index]})` }}>
            {label} <b>{optional(shown && value(shown), format)}</b>
          </span>
        ))}
      </div>
      {drawable ? (
        <div
          ref={holder}
          class={props.onPick ? "plot pickable" : "plot"}
          style={{ height }}
          role="img"
          aria-label={`${title}: ${peaks.join(", ")}`}
        />
      ) : (
        <p class="plot-empty hint" style={{ height }}>
          No history yet. The first samples arrive within a minute.
        </p>
      )}
    </section>
  );
}

function options<T>(
  props: () => Props<T>,
  onPoint: (index: number | null) => void,
): Omit<uPlot.Options, "width" | "height"> {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  const axis = { stroke: colour("--text-3"), font: `11px ${style.fontFamily}`, ticks: { show: false }, gap: 6 };
  const nearLimit = (most: number) => {
    const { limit } = props();
    return limit && most > limit.value / 5 ? limit.value : 0;
  };
  return {
    ms: 1,
    legend: { show: false },
    padding: [8, 26, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 } },
    scales: { y: { range: (_, _least, most) => [0, Math.max(most, nearLimit(most)) * 1.15 || 10] } },
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 26,
        space: 84,
        values: (_, times, _axis, _space, stepMs) => times.map((time) => clock(time).slice(0, stepMs < 60_000 ? 8 : 5)),
      },
      {
        ...axis,
        grid: { stroke: colour("--line-soft"), width: 1 },
        size: 78,
        space: 32,
        ...(props().steps && { incrs: props().steps }),
        values: (_, values) => values.map((value) => (value === 0 ? "0" : props().format(value))),
      },
    ],
    series: [
      {},
      ...props().series.map((_, index) => {
        const stroke = colour(SERIES_COLOURS[index] ?? "");
        return { stroke, width: 1.5, fill: index === 0 ? colour("--accent-fill") : undefined, points: { show: false } };
      }),
    ],
    hooks: {
      setCursor: [(plot) => onPoint(plot.cursor.idx ?? null)],
      draw: [(plot) => drawLimit(plot, props().limit, colour("--warning"), style.fontFamily)],
    },
  };
}

function drawLimit(plot: uPlot, limit: Props<unknown>["limit"], colour: string, font: string) {
  if (!limit || limit.value > (plot.scales.y?.max ?? 0)) return;
  const { ctx, bbox } = plot;
  const y = plot.valToPos(limit.value, "y", true);
  ctx.save();
  ctx.strokeStyle = colour;
  ctx.fillStyle = colour;
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([4 * devicePixelRatio, 4 * devicePixelRatio]);
  ctx.beginPath();
  ctx.moveTo(bbox.left, y);
  ctx.lineTo(bbox.left + bbox.width, y);
  ctx.stroke();
  ctx.font = `${11 * devicePixelRatio}px ${font}`;
  ctx.textAlign = "left";
  ctx.textBaseline = "bottom";
  ctx.fillText(limit.label, bbox.left, y - 3 * devicePixelRatio);
  ctx.restore();
}
