package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JsonFieldsTest {
    private static boolean isRefused(String text) {
        return JsonFields.hasTooManyNodes(text.length(), text::charAt);
    }

    @Test
    void countsObjectsArraysAndStringsButNeitherNumbersNorWhatIsQuoted() {
        int count = JsonFields.MAX_NODES;

        assertThat(isRefused("[" + "{},".repeat(count) + "1]")).isTrue();
        assertThat(isRefused("[" + "\"\",".repeat(count) + "1]")).isTrue();
        assertThat(isRefused("[" + "[],".repeat(count - 1) + "1]")).isFalse();
        assertThat(isRefused("[" + "7,".repeat(count) + "1]")).isFalse();
        assertThat(isRefused("{\"body\":\"" + "\\\"{[".repeat(count) + "\"}")).isFalse();
    }
}
