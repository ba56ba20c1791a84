/**
 * Keeps jobs from overtaking one that is retried, in groups that send several jobs of a partition at a time. Its
 * successors go back to the broker too, also those that are still on their way.
 *
 * The broker does not say when it gives a job up. But it sends the lowest offset first, so a job that comes again
 * shows that those which went back before it, and have not come, are finished.
 */
class PartitionOrder {
  /** By partition, the offsets in the order in which they went back. @type {Map<number, number[]>} */
  #returned = new Map();

  /** @param {{ partition: number, offset: number }} job */
  returned({ partition, offset }) {
    const others = (this.#returned.get(partition) ?? []).filter((each) => each !== offset);
    this.#returned.set(partition, [...others, offset]);
  }

  /** @param {{ partition: number, offset: number }} job */
  admits({ partition, offset }) {
    const offsets = this.#returned.get(partition) ?? [];
    const place = offsets.indexOf(offset);
    const awaited = offsets.filter((each, index) => index > place || each > offset);
    this.#returned.set(partition, awaited);
    return awaited.every((each) => each > offset);
  }
}

module.exports = { PartitionOrder };
