package io.rotamq.worker.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PrintableTest {
    private final IOException refused = new IOException("connection refused");

    @Test
    void anErrorHasItsCausesOutermostFirst() {
        assertThat(Printable.withCauses(new Exception("cannot\nstore", refused)))
                .isEqualTo("java.lang.Exception: cannot\\u000astore; caused by: " + refused);
    }

    @Test
    void theInnermostCauseOutlastsLongMessagesAndManyWrappers() {
        Exception error = refused;
        for (int i = 0; i < 10; i++) {
            error = new Exception(i + "x".repeat(5_000), error);
        }

        assertThat(Printable.withCauses(error))
                .startsWith("java.lang.Exception: 9x")
                .endsWith("connection refused")
                .hasSizeLessThan(600);
    }

    @Test
    void aCauseIsNamedOnceWhenItsWrapperRepeatsItOrTheyFormACycle() {
        Exception wrapper = new Exception(refused);
        refused.initCause(wrapper);

        assertThat(Printable.withCauses(wrapper)).isEqualTo("java.lang.Exception: " + refused);
    }
}
