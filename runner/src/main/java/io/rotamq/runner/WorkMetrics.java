package io.rotamq.runner;

/** The runner's counters in the Prometheus text format. */
final class WorkMetrics {
    private WorkMetrics() {}

    static String text(WorkStatus status) {
        return """
        # HELP rotamq_work_jobs_total Jobs by how their run ended.
        # TYPE rotamq_work_jobs_total counter
        rotamq_work_jobs_total{outcome="done"} %s
        rotamq_work_jobs_total{outcome="retry"} %s
        rotamq_work_jobs_total{outcome="dead"} %s
        rotamq_work_jobs_total{outcome="abandoned"} %s
        rotamq_work_jobs_total{outcome="returned"} %s
        # HELP rotamq_work_job_duration_seconds How long jobs ran.
        # TYPE rotamq_work_job_duration_seconds summary
        rotamq_work_job_duration_seconds_count %s
        rotamq_work_job_duration_seconds_sum %s
        """
                        .formatted(
                                status.done,
                                status.retried,
                                status.dead,
                                status.abandoned,
                                status.returned,
                                status.runs,
                                status.runNanos.get() / 1e9)
                + metric("batches_total", "Batches that were started.", status.batches)
                + metric("batch_jobs_total", "Jobs in those batches.", status.batchJobs)
                + metric(
                        "batch_splits_total", "Batches that failed and were halved.", status.splits)
                + metric("job_timeouts_total", "Jobs stopped by --timeout.", status.timeouts)
                + metric(
                        "settlements_refused_total",
                        "Settlements that the broker refused.",
                        status.refusedSettlements)
                + metric(
                        "replies_failed_total",
                        "Requests that did not get their job's output.",
                        status.failedReplies)
                + metric(
                        "connections_lost_total",
                        "Connections that ended unexpectedly.",
                        status.connectionsLost)
                + metric("jobs_running", "Jobs that are running.", status.running)
                + metric("jobs_waiting", "Received jobs that are not running.", status.waiting)
                + metric("connected", "1 while subscribed.", status.subscribed ? 1 : 0)
                + metric(
                        "explicit_settlement",
                        "1 if the group settles explicitly.",
                        status.explicit ? 1 : 0)
                + metric(
                        "paused",
                        "1 while the output, endpoint or command is unavailable.",
                        status.pauseCause == null ? 0 : 1);
    }

    private static String metric(String suffix, String help, Number value) {
        String name = "rotamq_work_" + suffix;
        String type = suffix.endsWith("_total") ? "counter" : "gauge";
        return "# HELP %s %s\n# TYPE %s %s\n%s %s\n".formatted(name, help, name, type, name, value);
    }
}
