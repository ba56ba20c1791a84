declare namespace Api {
  interface Node {
    resources?: Record<`${"cpu" | "memory" | "disk"}-${"used" | "total"}`, number | null> | null;
  }
  interface Cluster {
    down: { node: string; since: string | null }[];
  }
}
