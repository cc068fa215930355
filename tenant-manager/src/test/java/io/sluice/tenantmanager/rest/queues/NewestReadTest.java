package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.tenantmanager.rest.request.Declined;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewestReadTest {
    @Test
    void aCursorHasAnOffsetForEachPartition() {
        assertThat(NewestRead.parseCursor("")).isEmpty();
        assertThat(NewestRead.parseCursor("1-z-10")).containsExactly(1, 35, 36);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1-", "1--1", "Z", "zzzzzzzzzzzzz"})
    void otherCursorsAreRefused(String cursor) {
        assertThatThrownBy(() -> NewestRead.parseCursor(cursor)).isInstanceOf(Declined.class);
    }
}
