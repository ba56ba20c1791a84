package io.rotamq.server.monitoring.logging;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change made through the admin port, without a rate limit. Any thread. */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final EventType CHANGE = new EventType("admin_change", "", false);

    /** Below the length at which a value is cut. */
    private static final int LIST_LENGTH = 290;

    private AuditLog() {}

    /** Logs the subjects of one change in as many lines as it takes to name them all. */
    public static void list(String token, String verb, List<String> subjects) {
        StringBuilder detail = new StringBuilder(verb);
        for (String subject : subjects) {
            if (detail.length() + subject.length() >= LIST_LENGTH) {
                part(token, detail);
                detail = new StringBuilder(verb);
            }
            detail.append(' ').append(subject);
        }
        if (!subjects.isEmpty()) {
            part(token, detail);
        }
    }

    private static void part(String token, StringBuilder detail) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("token", token);
        fields.put("detail", detail.toString());
        change(fields);
    }

    /** Values are escaped as in the event log; empty ones are left out. */
    public static void change(Map<String, String> fields) {
        LogSubject subject =
                sink ->
                        fields.forEach((name, value) -> {
                            if (!value.isEmpty()) {
                                sink.accept(name, value);
                            }
                        });
        LOG.info("{}", EventLine.head(CHANGE, subject));
    }
}
