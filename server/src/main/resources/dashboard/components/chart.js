import { h, patch } from "../lib/dom.js";
import { compact, dateTime, number, timeOfDay, truncate } from "../lib/format.js";
import uPlot from "../vendor/uplot.js";
import { card } from "./widgets.js";

const HEIGHT = 180;
const MIN_SECONDS = 30;
const MAX_SECONDS = 900;
const GAP_SECONDS = 30;
const MAX_SERIES = 8;

/** @typedef {{ time: number, values: Map<string, number | null> }} Sample */

/** A card with a live line chart of the last 15 minutes. */
export class Chart {
  /** @type {uPlot | undefined} */
  #plot;
  /** @type {string[]} */
  #labels = [];
  #canvas = h("div.plot", { "aria-hidden": "true" });
  #legend = h("div.legend");
  /** @type {Sample[]} */
  #samples = [];

  /**
   * @param {string} title
   * @param {AbortSignal} signal destroys the chart
   */
  constructor(title, signal) {
    this.element = card(title, this.#canvas, this.#legend);
    const resize = new ResizeObserver(() => this.#plot?.setSize(this.#size()));
    resize.observe(this.#canvas);
    addEventListener("themechange", () => this.#plot?.redraw(), { signal });
    signal.addEventListener("abort", () => {
      resize.disconnect();
      this.#plot?.destroy();
    });
  }

  /** Whether it is new, or has missed samples while paused or hidden. */
  get needsHistory() {
    return Date.now() / 1000 - (this.#samples.at(-1)?.time ?? 0) > GAP_SECONDS;
  }

  /**
   * Takes the broker's samples that are newer than its own. They are drawn by the next `add`.
   * @param {Api.History} history
   * @param {(sample: Api.Sample) => [string, number | null][]} entries
   */
  fill({ time: brokerTime, samples }, entries) {
    const skew = Date.now() - brokerTime;
    for (const sample of samples) this.#append((sample.time + skew) / 1000, new Map(entries(sample)));
  }

  /** @param {number} time @param {Sample["values"]} values */
  #append(time, values) {
    const samples = this.#samples;
    const elapsed = time - (samples.at(-1)?.time ?? time);
    if (elapsed < 0) return;
    if (elapsed > GAP_SECONDS) samples.push({ time: time - 1, values: new Map() });
    samples.push({ time, values });
    while (samples[0].time < time - MAX_SECONDS) samples.shift();
  }

  /** @param {[string, number | null][]} entries current values by series; only the first few are drawn */
  add(entries) {
    const values = new Map(entries.slice(0, MAX_SERIES));
    // Rates are unknown at first, which would cut the line after the history.
    const unknown = [...values.values()].every((value) => value === null);
    if (!unknown || this.needsHistory) this.#append(Date.now() / 1000, values);
    const added = [...values.keys()].filter((label) => !this.#labels.includes(label));
    for (const label of added) {
      // A series that ended keeps its color until that is needed.
      const full = this.#labels.length === MAX_SERIES;
      this.#labels[full ? this.#labels.findIndex((old) => !values.has(old)) : this.#labels.length] = label;
    }
    if (added.length || !this.#plot) {
      this.#plot?.destroy();
      this.#plot = new uPlot(this.#options(), this.#data(), this.#canvas);
    } else {
      this.#plot.setData(this.#data());
    }
    this.#showLegend();
  }

  /**
   * The CSS variable with a series' color.
   * @param {string} label
   */
  color(label) {
    const index = this.#labels.indexOf(label);
    return index < 0 ? "--muted" : `--series-${index + 1}`;
  }

  /** @returns {uPlot.AlignedData} */
  #data() {
    const series = this.#labels.map((label) => this.#samples.map((sample) => sample.values.get(label) ?? null));
    return [this.#samples.map((sample) => sample.time), ...series];
  }

  #size() {
    return { width: this.#canvas.clientWidth, height: HEIGHT };
  }

  #showLegend() {
    const sample = this.#samples.at(this.#plot?.cursor.idx ?? -1);
    patch(
      this.#legend,
      this.#labels.map((label) =>
        h(
          "span",
          h("i", { style: `background: var(${this.color(label)})` }),
          h("bdi", truncate(label, 24)),
          h("strong", number(sample?.values.get(label))),
        ),
      ),
      h("small", `since ${dateTime(this.#samples[0].time * 1000)}`),
    );
  }

  /** @returns {uPlot.Options} */
  #options() {
    const style = getComputedStyle(document.documentElement);
    /** @param {string} variable */
    const color =
      (variable, alpha = "") =>
      () =>
        style.getPropertyValue(variable) + alpha;
    const axis = { stroke: color("--muted"), font: `11px ${style.fontFamily}`, ticks: { show: false } };
    const series = this.#labels.map((label) => ({
      stroke: color(this.color(label)),
      fill: color(this.color(label), "10"),
      width: 2,
      points: { show: false, filter: () => [this.#samples.length - 1], size: 6, fill: color(this.color(label)) },
    }));
    return {
      ...this.#size(),
      padding: [10, 26, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      hooks: { setCursor: [() => this.#showLegend()] },
      scales: {
        x: { range: () => this.#timeRange() },
        y: { range: (_plot, _min, max) => [0, Math.max(4, max * 1.15)] },
      },
      axes: [
        {
          ...axis,
          size: 26,
          space: 80,
          grid: { show: false },
          values: (_, ticks) => ticks.map((t) => timeOfDay(t * 1000)),
        },
        { ...axis, size: 52, grid: { stroke: color("--line"), width: 1 }, values: (_, ticks) => ticks.map(compact) },
      ],
      series: [{}, ...series],
    };
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const end = this.#samples[this.#samples.length - 1].time;
    return [Math.min(this.#samples[0].time, end - MIN_SECONDS), end];
  }
}
