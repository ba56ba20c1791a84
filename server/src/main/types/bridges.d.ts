// The fields of /api/v1/bridges that the dashboard reads.
declare namespace Api {
  interface Bridge {
    name: string;
    state: "connected" | "paused" | "connecting" | "removing" | "starting" | "standby" | "removed";
    node: string;
    problem: string | null;
    "last-error": { text: string; at: string } | null;
    connection: { address: string; protocol: string; "client-id": string; since: string } | null;
    queue: { messages: number; bytes: number; "oldest-seconds": number };
    counts: { sent: number; received: number; connections: number };
    addresses: string[];
    topics: { direction: string; local: string; remote: string; qos: number }[];
    "dead-letters": number;
  }
}
