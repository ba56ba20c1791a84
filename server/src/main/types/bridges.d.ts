// The fields of /api/v1/bridges that the dashboard reads.
declare namespace Api {
  interface Bridge {
    name: string;
    state: "connected" | "paused" | "connecting" | "removing" | "starting" | "standby" | "removed";
    node: string;
    problem: string | null;
    notices: string[];
    blocking: { direction: "out" | "in"; topic: string; bytes: number; attempts: number } | null;
    "last-error": { text: string; at: string } | null;
    connection: { address: string; protocol: string; "client-id": string; since: string } | null;
    queue: { messages: number; bytes: number; "oldest-seconds": number };
    counts: { sent: number; received: number; connections: number; "sessions-lost": number };
    addresses: string[];
    topics: { direction: string; local: string; remote: string; qos: number }[];
    "dead-letters": number;
  }
}
