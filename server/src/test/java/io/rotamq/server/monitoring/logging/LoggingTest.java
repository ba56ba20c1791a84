package io.rotamq.server.monitoring.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.rotamq.config.settings.LogSettings;
import org.junit.jupiter.api.Test;

class LoggingTest {
    @Test
    void theHttpServerLogsNeitherRequestsNorMalformedOnesEvenAtDebug() {
        LoggerContext context = new LoggerContext();
        Logging.configure(
                context, new LogSettings(LogSettings.Level.DEBUG, LogSettings.Format.TEXT));

        assertThat(context.getLogger("io.rotamq.server.Broker").isDebugEnabled()).isTrue();
        assertThat(context.getLogger("org.eclipse.jetty.server.Server").isInfoEnabled()).isFalse();
        assertThat(context.getLogger("org.eclipse.jetty.server.Server").isWarnEnabled()).isTrue();
        assertThat(context.getLogger("org.eclipse.jetty.http.HttpParser").isWarnEnabled())
                .isFalse();
    }
}
