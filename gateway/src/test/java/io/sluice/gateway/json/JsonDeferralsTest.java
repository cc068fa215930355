package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonDeferralsTest {
    @ParameterizedTest
    @CsvSource({
        "prepare, afterMs, checkAfterMs",
        "prepare, atMs, checkAfterMs",
        "prepare, ack, producer",
        "schedule, owner, atMs",
        "schedule, checkAfterMs, afterMs",
        "schedule, after, afterMs",
        "schedule, token, seq",
        "schedule, mandatory, key",
        "cancel, partition, messageId",
        "commit, afterMs, token",
        "rollBack, owner, queue",
        "listScheduled, messageId, after",
        "listPrepared, owner, maxMessages",
        "checkPrepared, queue, group",
        "checkPrepared, waitMs, owner"
    })
    void aFieldOfAnotherOpIsRefusedWithTheFieldsThatApply(String op, String foreign, String own) {
        JsonFields fields = parse(JsonObject.of("op", op, "id", 1, own, 1, foreign, 1));
        JsonDeferrals.refuseForeignFields(op, fields);
        assertThat(fields.problem())
                .startsWith(foreign + " does not apply to " + op + ": remove it")
                .contains(own);
    }

    @Test
    void unknownFieldsAndNullsAreNotRefused() {
        JsonFields fields = parse(JsonObject.of("ofALaterRelease", 1).putNull("owner"));
        JsonDeferrals.refuseForeignFields("schedule", fields);
        assertThat(fields.problem()).isNull();
    }

    private static JsonFields parse(JsonObject request) {
        return JsonFields.parse(request.encode());
    }
}
