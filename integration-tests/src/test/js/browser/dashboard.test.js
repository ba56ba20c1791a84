// Started by DashboardBrowserIT. The suites share a broker and a tab: the first logs in, the last logs out.
import "./suites/first-visit.js";
import "./suites/losses.js";
import "./suites/workers.js";
import "./suites/operations.js";
import "./suites/clients.js";
import "./suites/test-client.js";
import "./suites/topics.js";
import "./suites/incident-begins.js";
import "./suites/streams.js";
import "./suites/jobs.js";
import "./suites/delayed.js";
import "./suites/incident.js";
import "./suites/markup.js";
import "./suites/long-names.js";
import "./suites/live-updates.js";
import "./suites/access.js";
import "./suites/viewer.js";
