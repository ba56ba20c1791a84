/** The metrics, and the alert rules and Grafana's dashboards that read them. */
package io.rotamq.monitoring;
