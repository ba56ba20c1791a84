/** @import { Get, Page } from "../lib/page.js" */
/** @import { Query } from "../lib/url.js" */
/** @import { Entries } from "./chart.js" */
import { h } from "../lib/dom.js";
import { saveParams } from "../lib/url.js";
import { Chart } from "./chart.js";
import { select } from "./forms.js";

/** @type {Record<string, { label: string, seconds: number }>} */
const RANGES = {
  "15m": { label: "Last 15 minutes", seconds: 900 },
  "1h": { label: "Last hour", seconds: 3600 },
  "6h": { label: "Last 6 hours", seconds: 6 * 3600 },
  "24h": { label: "Last 24 hours", seconds: 24 * 3600 },
};

/** The charts of a view, which share a range and the broker's history of it. */
export class Charts {
  #range;
  #grid = h("div.charts");
  /** @type {[Chart, (sample: Api.Sample) => Entries][]} */
  #charts = [];
  #dueAt = 0;
  #signal;

  /** @param {Page} page */
  constructor(page) {
    const labels = Object.fromEntries(Object.entries(RANGES).map(([range, { label }]) => [range, label]));
    this.#signal = page.signal;
    this.#range = select("range", labels, page.params.range);
    this.#range.ariaLabel = "Range of the charts";
    this.#range.onchange = () => {
      saveParams({ range: this.#range.value });
      this.#dueAt = 0;
      page.refresh();
    };
    this.element = h("div.stack", h("div.heading", h("h2", "History"), this.#range), this.#grid);
  }

  /**
   * @param {string} title
   * @param {(sample: Api.Sample) => Entries} entries what the chart takes from a sample of the history
   * @param {(value: number) => string} [format] for values that are no counts
   */
  chart(title, entries, format) {
    const chart = new Chart(title, this.#signal, format);
    this.#charts.push([chart, entries]);
    this.#grid.append(chart.element);
    return chart;
  }

  /**
   * Loads the history once the broker has a new sample, and draws the charts.
   * @param {Get} get @param {Query} [group]
   */
  async update(get, group) {
    if (performance.now() >= this.#dueAt) {
      const range = this.#range.value;
      /** @type {Api.History} */
      const { time, samples, "interval-seconds": interval } = await get("/history", { ...group, range });
      const skew = Date.now() - time;
      for (const [chart, entries] of this.#charts) {
        const points = samples.map((each) => ({ time: (each.time + skew) / 1000, values: new Map(entries(each)) }));
        chart.setHistory(points, interval, RANGES[range].seconds);
      }
      this.#dueAt = performance.now() + 1000 * interval;
    }
    for (const [chart] of this.#charts) chart.draw();
  }
}
