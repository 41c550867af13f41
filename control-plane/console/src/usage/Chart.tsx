// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef, useState, type ReactNode } from "react";
import type uPlot from "uplot";
import { formatDateTime } from "../lib/format";
import { createPlot, type PlotStyle } from "./plot";
import type { Values } from "./statistics";

interface ChartProps {
  title: string;
  /** Must be a constant. */
  style: PlotStyle;
  /** Unix time in seconds. */
  times: number[];
  series: readonly { label: string; values: Values }[];
}

/** A time series. Its legend shows the values under the pointer, or else the latest known ones. */
export function Chart({ title, style, times, series }: ChartProps): ReactNode {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const [cursor, setCursor] = useState<number>();

  useEffect(() => {
    if (element.current === null) {
      return;
    }
    const [created, dispose] = createPlot(element.current, style, setCursor);
    plot.current = created;
    return dispose;
  }, [style]);

  useEffect(() => plot.current?.setData([times, ...series.map(({ values }) => values)]), [times, series]);

  const format = (value: number | null | undefined): string => (typeof value === "number" ? style.format(value) : "–");
  const peaks = series.map(({ label, values }) => `${label}: peak ${format(Math.max(0, ...values.map(Number)))}`);
  return (
    <section className="card usage-chart" aria-label={title}>
      <div className="usage-chart-title">
        <h2>{title}</h2>
        {cursor !== undefined && <span className="muted small">{formatDateTime((times[cursor] ?? 0) * 1000)}</span>}
      </div>
      <dl className="usage-legend">
        {series.map(({ label, values }, i) => (
          <div key={label} className={`tone-${style.tones[i] ?? "neutral"}`}>
            <dt>{label}</dt>
            <dd>{format(cursor === undefined ? values.findLast((value) => value !== null) : values[cursor])}</dd>
          </div>
        ))}
      </dl>
      <div ref={element} className="usage-plot" role="img" aria-label={peaks.join("; ")} />
    </section>
  );
}
