import { h, patch } from "../lib/dom.js";
import { compact, dateTime, number, timeOfDay, cutMiddle } from "../lib/format.js";
import uPlot from "../vendor/uplot.js";
import { card } from "./widgets.js";

const HEIGHT = 180;
const MIN_SECONDS = 30;
/** Longer ranges show only the broker's samples. */
const LIVE_SECONDS = 900;
const GAP_SECONDS = 30;
const MAX_SERIES = 8;

/** @typedef {[string, number | null][]} Entries values by series */
/** @typedef {{ time: number, values: Map<string, number | null> }} Sample */

/** A card with a line chart of the broker's history, continued by the samples that the page takes itself. */
export class Chart {
  /** @type {uPlot | undefined} */
  #plot;
  /** @type {string[]} */
  #labels = [];
  #canvas = h("div.plot", { "aria-hidden": "true" });
  #legend = h("div.legend");
  /** @type {Sample[]} */
  #history = [];
  /** @type {Sample[]} */
  #live = [];
  /** @type {Sample[]} */
  #samples = [];
  #interval = 0;
  #range = LIVE_SECONDS;
  #changed = false;
  #format;

  /**
   * @param {string} title
   * @param {AbortSignal} signal destroys the chart
   * @param {(value: number) => string} [format] for values that are no counts
   */
  constructor(title, signal, format) {
    this.#format = format;
    this.element = card(title, this.#canvas, this.#legend);
    const resize = new ResizeObserver(() => this.#plot?.setSize(this.#size()));
    resize.observe(this.#canvas);
    addEventListener("themechange", () => this.#plot?.redraw(), { signal });
    signal.addEventListener("abort", () => {
      resize.disconnect();
      this.#plot?.destroy();
    });
  }

  /** @param {Sample[]} samples @param {number} interval seconds between them @param {number} range seconds to show */
  setHistory(samples, interval, range) {
    [this.#history, this.#interval, this.#range] = [samples, interval, range];
    this.#changed = true;
  }

  /** @param {Entries} entries current values; only the first few are drawn */
  add(entries) {
    const time = Date.now() / 1000;
    // The history covers the time for which the page was paused or hidden.
    const missed = time - (this.#live.at(-1)?.time ?? time) > GAP_SECONDS;
    this.#live = this.#live.filter((sample) => !missed && sample.time > time - LIVE_SECONDS && sample.time < time);
    // Rates are unknown at first, which would cut the line after the history.
    if (entries.every(([, value]) => value === null)) return;
    this.#live.push({ time, values: new Map(entries.slice(0, MAX_SERIES)) });
    this.#changed ||= this.#range <= LIVE_SECONDS;
  }

  draw() {
    if (!this.#changed) return;
    this.#changed = false;
    const live = this.#range <= LIVE_SECONDS ? this.#live : [];
    const earlier = this.#history.filter((sample) => sample.time < (live[0]?.time ?? Infinity));
    const gap = Math.max(GAP_SECONDS, 1.5 * this.#interval);
    this.#samples = [...earlier, ...live].flatMap((sample, i, all) =>
      i && sample.time - all[i - 1].time > gap ? [{ time: sample.time - 1, values: new Map() }, sample] : [sample],
    );
    if (this.#updateLabels() || !this.#plot) {
      this.#plot?.destroy();
      this.#plot = this.#samples.length ? new uPlot(this.#options(), this.#data(), this.#canvas) : undefined;
    } else {
      this.#plot.setData(this.#data());
    }
    this.#showLegend();
  }

  /** Returns whether they changed. A series that ended keeps its color until that is needed. */
  #updateLabels() {
    const current = [...(this.#samples.at(-1)?.values.keys() ?? [])];
    const added = current.filter((label) => !this.#labels.includes(label));
    for (const label of added) {
      const full = this.#labels.length === MAX_SERIES;
      this.#labels[full ? this.#labels.findIndex((old) => !current.includes(old)) : this.#labels.length] = label;
    }
    return added.length > 0;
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
    const pointed = this.#plot?.cursor.idx;
    const sample = this.#samples.at(pointed ?? -1);
    const [first] = this.#samples;
    if (!sample) return patch(this.#legend, h("small", "The broker has no sample of this range yet."));
    const shown = this.#labels.filter((label) => this.#samples.some((each) => each.values.has(label)));
    patch(
      this.#legend,
      shown.map((label) => {
        const value = sample.values.get(label) ?? null;
        return h(
          "span",
          h("i", { style: `background: var(${this.color(label)})` }),
          h("bdi", cutMiddle(label, 24)),
          h("strong", value === null || !this.#format ? number(value) : this.#format(value)),
        );
      }),
      h(
        "small",
        typeof pointed === "number" ? `at ${dateTime(sample.time * 1000)}` : `since ${dateTime(first.time * 1000)}`,
      ),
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
      points: { show: false, filter: () => this.#dots(label), size: 6, fill: color(this.color(label)) },
    }));
    return {
      ...this.#size(),
      padding: [10, 26, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      hooks: { setCursor: [() => this.#showLegend()] },
      scales: {
        x: { range: () => this.#timeRange() },
        y: { range: (_plot, _min, max) => [0, Math.max(this.#format ? 0.004 : 4, max * 1.15)] },
      },
      axes: [
        {
          ...axis,
          size: 26,
          space: 80,
          grid: { show: false },
          values: (_plot, ticks, _axis, _space, step) =>
            ticks.map((t) => timeOfDay(t * 1000).slice(0, step < 60 ? 8 : 5)),
        },
        {
          ...axis,
          size: this.#format ? 64 : 52,
          grid: { stroke: color("--line"), width: 1 },
          values: (_, ticks) => ticks.map(this.#format ?? compact),
        },
      ],
      series: [{}, ...series],
    };
  }

  /**
   * The latest value, and those that no line reaches.
   * @param {string} label
   */
  #dots(label) {
    const known = this.#samples.map((sample) => typeof sample.values.get(label) === "number");
    return known.flatMap((has, i) => (has && (i === known.length - 1 || !(known[i - 1] || known[i + 1])) ? [i] : []));
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const end = this.#samples.at(-1)?.time ?? Date.now() / 1000;
    return [Math.min(this.#samples[0]?.time ?? end, end - MIN_SECONDS), end];
  }
}
