package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DedupeScope;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.machine.Harness.Sent;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeduplicationTest {
    private static final long WINDOW_MS = 60_000;
    private static final QueueOptions OPTIONS = QueueOptions.DEFAULT
            .with(QueueOption.DEDUPE_HEADER, Messages.HEADER)
            .with(QueueOption.DEDUPE_WINDOW_MS, WINDOW_MS);

    private final Harness h =
            new Harness(new MachineLimits(10, 1_000_000, 10, 1_000, 100_000, 10, 1 << 20, 1_000, 10, 3));
    private final Clients clients = new Clients(h);
    private long nextId = 1;

    private List<Messages.Spec> messages(String key, String... ids) {
        return Arrays.stream(ids)
                .map(id -> new Messages.Spec(nextId++).withKey(key).withHeader(id))
                .toList();
    }

    private void confirms(List<Sent> sent, int count) {
        assertThat(only(sent, ShardEvent.Rejected.class)).isEmpty();
        assertThat(only(sent, ShardEvent.Confirmed.class))
                .singleElement()
                .satisfies(confirmed -> assertThat(confirmed.lastSequence() - confirmed.firstSequence() + 1)
                        .isEqualTo(count));
    }

    private long held() {
        return h.stats(10).accepted();
    }

    @Test
    void aRepeatWithinTheWindowIsConfirmedAndNotStored() {
        h.queue(10, OPTIONS);
        confirms(clients.send(10, messages("", "a", "b", "a")), 3);
        assertThat(held()).isEqualTo(2);
        clients.subscribe(10, 10).ackAll();
        h.restart();
        h.nowMs += WINDOW_MS - 1;
        confirms(clients.send(10, messages("", "b")), 1);
        assertThat(held()).isEqualTo(2);
        h.nowMs += 1;
        confirms(clients.sendAtomically(10, messages("", "b", "a")), 2);
        assertThat(held()).isEqualTo(4);
    }

    @Test
    void aRefusedMessageIsNotRemembered() {
        h.queue(10, OPTIONS.with(QueueOption.MAX_MESSAGES, 1L));
        clients.send(10, messages("", "a"));
        assertThat(only(clients.send(10, messages("", "b")), ShardEvent.Rejected.class))
                .extracting(ShardEvent.Rejected::code)
                .containsExactly(ErrorCode.QUOTA_EXCEEDED);
        clients.subscribe(10, 1).ackAll();
        confirms(clients.send(10, messages("", "b")), 1);
        assertThat(held()).isEqualTo(2);
    }

    @Test
    void repeatsCanBeLookedForAmongTheMessagesOfAKey() {
        h.queue(10, OPTIONS.with(QueueOption.DEDUPE_SCOPE, DedupeScope.KEY));
        clients.send(10, messages("x", "a"));
        clients.send(10, messages("y", "a"));
        clients.send(10, messages("x", "a"));
        assertThat(held()).isEqualTo(2);
    }

    @Test
    void noIdIsForgottenEarlyToMakeRoom() {
        h.queue(10, OPTIONS);
        clients.send(10, messages("", "a", "b", "c"));
        for (List<Sent> sent :
                List.of(clients.send(10, messages("", "d")), clients.sendAtomically(10, messages("", "d")))) {
            assertThat(only(sent, ShardEvent.Rejected.class))
                    .extracting(ShardEvent.Rejected::code)
                    .containsExactly(ErrorCode.THROTTLED);
        }
        confirms(clients.send(10, messages("", "a", "")), 2);
        assertThat(held()).isEqualTo(4);
        h.nowMs += WINDOW_MS;
        confirms(clients.send(10, messages("", "d")), 1);
    }

    @Test
    void idsGoWithTimeAndWithTheirQueue() {
        h.queue(10, OPTIONS);
        h.queue(11, OPTIONS);
        clients.send(10, messages("", "a", "b"));
        clients.send(11, messages("", "a"));
        assertThat(h.machine.ledgers().usage(TENANT).dedupeIds()).isEqualTo(3);
        h.apply(new DeleteQueueCommand(h.nextControlIndex(), 11).forGroup(TENANT, GROUP));
        assertThat(h.machine.ledgers().usage(TENANT).dedupeIds()).isEqualTo(2);
        clients.pass(2 * WINDOW_MS);
        assertThat(h.machine.ledgers().usage(TENANT).dedupeIds()).isZero();
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs);
    }

    @Test
    void eachQueueFindsItsOwnIdsAfterARestart() {
        h.queue(10, OPTIONS);
        h.queue(11, OPTIONS);
        h.queue(10, OPTIONS.with(QueueOption.DEDUPE_SCOPE, DedupeScope.KEY));
        clients.send(11, messages("", "a"));
        h.restart();
        clients.send(11, messages("", "a"));
        assertThat(h.stats(11).accepted()).isOne();
    }

    @Test
    void aRepeatReachesNoSubscriptionOfATopic() {
        h.queue(10, OPTIONS.with(QueueOption.FORM, GroupForm.TOPIC));
        clients.subscribe(10, 10);
        confirms(clients.send(10, messages("", "a", "b", "a")), 3);
        confirms(clients.sendAtomically(10, messages("", "b", "c")), 2);
        assertThat(held()).isEqualTo(3);
    }

    @Test
    void anotherHeaderBeginsAnew() {
        h.queue(10, OPTIONS);
        clients.send(10, messages("", "a"));
        h.queue(10, OPTIONS.with(QueueOption.DEDUPE_HEADER, "other"));
        h.queue(10, OPTIONS);
        clients.send(10, messages("", "a"));
        assertThat(held()).isEqualTo(2);
    }
}
