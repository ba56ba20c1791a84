/** @import { Child } from "./lib/dom.js" */
/** @import { Page } from "./lib/page.js" */
import { bansView } from "./views/bans.js";
import { certificatesView } from "./views/certificates.js";
import { bridgeView, bridgesView } from "./views/bridges.js";
import { clientView, clientsView } from "./views/clients.js";
import { clusterView } from "./views/cluster.js";
import { delayedView } from "./views/delayed.js";
import { explainView } from "./views/explain.js";
import { groupView } from "./views/group.js";
import { groupsView } from "./views/groups.js";
import { overviewView } from "./views/overview.js";
import { publishView } from "./views/publish.js";
import { retainedView } from "./views/retained.js";
import { rulesView } from "./views/rules.js";
import { settingsView } from "./views/settings.js";
import { streamView, streamsView } from "./views/streams.js";
import { subscriptionsView } from "./views/subscriptions.js";
import { topicsView } from "./views/topics.js";
import { traceView } from "./views/trace.js";
import { tracesView } from "./views/traces.js";
import { usersView } from "./views/users.js";

/**
 * A navigation entry, which links to the first of its views. The icon is an SVG path in a 24 × 24 box.
 * @typedef {{ label: string, icon: string, views: Record<string, (page: Page) => Child> }} Section
 */

/** @type {{ title?: string, sections: Section[] }[]} */
export const MENU = [
  { sections: [{ label: "Overview", icon: "M3 13h4l3-8 4 14 3-6h4", views: { overview: overviewView } }] },
  {
    title: "Jobs",
    sections: [
      {
        label: "Groups",
        icon: "M3 12h18M7 12c6 0 4-7 10-7h4M7 12c6 0 4 7 10 7h4",
        // Links to durable groups used to name the view "subscription".
        views: { groups: groupsView, group: groupView, subscription: groupView },
      },
      {
        label: "Streams",
        icon: "M3 7h18v10H3zM9 7v10M15 7v10",
        views: { streams: streamsView, stream: streamView },
      },
      { label: "Delayed", icon: "M4 12a8 8 0 1 0 16 0 8 8 0 1 0-16 0M12 8v4l3 2", views: { delayed: delayedView } },
    ],
  },
  {
    title: "Messages",
    sections: [
      { label: "Topics", icon: "M5 4v14h7M5 10h7M15 10h5M15 18h5M8 4h8", views: { topics: topicsView } },
      { label: "Retained", icon: "M6 4h12v16l-6-4-6 4z", views: { retained: retainedView } },
      { label: "Test client", icon: "M4 4l17 8-17 8 3-8zM7 12h6", views: { publish: publishView } },
    ],
  },
  {
    title: "Connections",
    sections: [
      { label: "Clients", icon: "M4 5h16v11H4zM8 20h8M12 16v4", views: { clients: clientsView, client: clientView } },
      { label: "Subscriptions", icon: "M4 5h16l-6 8v6l-4-2v-4z", views: { subscriptions: subscriptionsView } },
      {
        label: "Bridges",
        icon: "M2 9h20M5 9v10M19 9v10M5 19c1-9 13-9 14 0",
        views: { bridges: bridgesView, bridge: bridgeView },
      },
    ],
  },
  {
    title: "Diagnosis",
    sections: [
      { label: "Explain", icon: "M4 10a6 6 0 1 0 12 0 6 6 0 1 0-12 0M15 15l5 5", views: { explain: explainView } },
      { label: "Trace", icon: "M4 6h8M8 12h9M13 18h7", views: { traces: tracesView, trace: traceView } },
    ],
  },
  {
    title: "Administration",
    sections: [
      { label: "Cluster", icon: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.1M8 17h.1", views: { cluster: clusterView } },
      {
        label: "Access",
        icon: "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c0-8 16-8 16 0",
        views: { users: usersView, rules: rulesView, certificates: certificatesView },
      },
      { label: "Bans", icon: "M4 12a8 8 0 1 0 16 0 8 8 0 1 0-16 0M6.5 6.5l11 11", views: { bans: bansView } },
      { label: "Settings", icon: "M4 8h16M4 16h16M9 5v6M15 13v6", views: { settings: settingsView } },
    ],
  },
];
