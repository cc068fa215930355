package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ErrorCode;
import io.sluice.testsupport.Eventually;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class SluiceExceptionTest {
    /** {@link Eventually} cannot see the class, so it relies on the code at the start of the message. */
    @Test
    void aWaitOfATestOutlastsOnlyUnavailable() {
        Iterator<ErrorCode> codes =
                List.of(ErrorCode.UNAVAILABLE, ErrorCode.FORBIDDEN).iterator();

        assertThatThrownBy(() -> Eventually.answered(() -> {
                    throw new SluiceException(codes.next(), "refused");
                }))
                .isInstanceOfSatisfying(
                        SluiceException.class, last -> assertThat(last.code()).isEqualTo(ErrorCode.FORBIDDEN));
    }
}
