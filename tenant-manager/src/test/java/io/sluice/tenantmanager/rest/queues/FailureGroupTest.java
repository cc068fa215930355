package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureGroupTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java.io.IOException: order 17 is locked | java.io.IOException: order # is locked",
                "a.s3.S3Exception: no key 550e8400-e29b-41d4-a716-abcdefabcdef. | a.s3.S3Exception: no key #.",
                "Base64Error | Base64Error",
                "Error: connect ECONNREFUSED 10.0.0.7:5432 | Error: connect ECONNREFUSED #",
                "ann@example.org was due at 2027-01-09T20:10:32.123+01:00 | # was due at #",
                "GET /users/u_42/orders costs $5 | GET /users/#/orders costs $#",
                "KeyError: 'total' | KeyError: 'total'"
            })
    void aPatternHasNoIds(String reason, String pattern) {
        assertThat(FailureGroup.patternOf(reason)).isEqualTo(pattern);
    }

    @Test
    void aLongPatternEndsBetweenTwoCharacters() {
        assertThat(FailureGroup.patternOf("x" + "😀".repeat(250))).isEqualTo("x" + "😀".repeat(199));
    }

    @Test
    void messagesBeyondTheLargestGroupsAreCountedTogether() {
        FailureCounts counts = new FailureCounts();
        for (int i = 0; i < 1_500; i++) {
            FailureGroup group = new FailureGroup("q" + (i >= 500 && i < 510 ? "-large" : i), "failed", "");
            counts.add(new FailureScan.Found(null, i, group, "reason " + i, i));
        }
        JsonObject view = counts.view();
        assertThat(view.getJsonArray("groups").size()).isEqualTo(FailureCounts.MAX_SHOWN);
        assertThat(view.getJsonArray("groups").getJsonObject(0).getMap())
                .containsEntry("messages", 10)
                .containsEntry("example", "reason 509");
        assertThat(view.getInteger("ungrouped")).isEqualTo(1_500 - 10 - 99);
    }
}
