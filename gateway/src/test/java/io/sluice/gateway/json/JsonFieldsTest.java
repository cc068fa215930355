package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

final class JsonFieldsTest {
    private static boolean isRefused(String text) {
        return JsonFields.hasTooManyNodes(text);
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

    @Test
    void neitherACommentNorAnEncodingHidesNodes() {
        String nodes = "\"a\":[" + "[],".repeat(JsonFields.MAX_NODES) + "1]}";
        assertThat(isRefused("{/*\"*/" + nodes)).isTrue();
        assertThat(JsonFields.hasTooManyNodes(Buffer.buffer("{//\"\n" + nodes))).isTrue();
        assertThat(JsonFields.hasTooManyNodes(Buffer.buffer("{\"•\":1," + nodes, "UTF-16BE")))
                .isTrue();
    }
}
