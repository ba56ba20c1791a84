package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.job.deadletter.queue.DeadLetterCause;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterCauseTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rejected                                          | rejected
                    exit status 2: no meter 17                        | exit status 2: no meter #
                    HTTP 503: retry at 2026-12-30T12:00:01Z           | HTTP 503: retry at #:#:#
                    order 0f8fad5b-d9cb-469f-abcd-70867728950e failed | order # failed
                    SQLSTATE 23505, key (m1)                          | SQLSTATE 23505, key (#)
                    订单17失败                                         | 订单#失败
                    """)
    void hidesIdsAndTimesButNotCodesAndAcceptsItsOwnResult(String error, String cause) {
        assertThat(DeadLetterCause.of(error)).isEqualTo(cause);
        assertThat(DeadLetterCause.of(cause)).isEqualTo(cause);
    }
}
