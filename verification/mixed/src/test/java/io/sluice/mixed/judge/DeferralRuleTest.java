package io.sluice.mixed.judge;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.mixed.run.Operation;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** The rule can fail. */
final class DeferralRuleTest {
    @SuppressWarnings("NullAway") // No test here reaches the rule for messages, which needs nodes.
    private final DeferralRule rule = new DeferralRule(new Ledger("t"), null);

    private DeferralRule.Deferred stored(String name) {
        DeferralRule.Deferred message =
                rule.write(new Operation(name, JsonObject.of("group", "g", "queue", "q", "afterMs", 3_600_000)));
        rule.stored(message);
        return message;
    }

    @Test
    void anEarlyMessageIsFound() {
        assertThatThrownBy(() -> rule.shown(stored("schedule").id(), "a reader"))
                .hasMessageContaining("early");
        assertThatThrownBy(() -> rule.shown(stored("prepare").id(), "a reader")).hasMessageContaining("early");
        assertThatThrownBy(() -> rule.decided(stored("schedule"), "too-late")).hasMessageContaining("early");
    }

    @Test
    void aDroppedMessageStaysDropped() {
        DeferralRule.Deferred message = stored("prepare");
        rule.decided(message, "rolled-back");
        rule.deciding(message, "commit");

        assertThatThrownBy(() -> rule.shown(message.id(), "a reader")).hasMessageContaining("which is rolled-back");
        assertThatThrownBy(() -> rule.decided(message, "committed")).hasMessageContaining("is now committed");
    }

    @Test
    void aLostMessageIsFound() {
        assertThatThrownBy(() -> rule.decided(stored("prepare"), "unknown")).hasMessageContaining("lost");
    }
}
