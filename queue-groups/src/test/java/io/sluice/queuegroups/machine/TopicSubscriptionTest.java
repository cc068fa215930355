package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand.Change;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Messages.Spec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What happens to one subscription of a topic, and not to the others. */
class TopicSubscriptionTest {
    private static final QueueOptions TOPIC = QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC);

    private final Harness h = new Harness();

    private Clients topic(Map<String, Object> options) {
        h.queue(10, TOPIC.with(options));
        return new Clients(h);
    }

    private List<Harness.Sent> change(Change change, String name) {
        return h.apply(new ChangeSubscriptionCommand(10, change, name).forGroup(Harness.TENANT, Harness.GROUP));
    }

    private SubscriptionStats first() {
        return h.machine.subscriptions(Harness.GROUP, 10, "", 1).get(0);
    }

    @Test
    void aPausedOneKeepsItsMessagesOverARestartWhileOthersGoOn() {
        Clients clients = topic(Map.of());
        Taker a = clients.subscribe(10, 10, new SubscriptionSpec("a", "", true));
        Taker b = clients.subscribe(10, 10, new SubscriptionSpec("b", "", true));
        change(Change.PAUSE, "a");
        h.restart();
        clients.send(10, Harness.plain(1, 2));
        assertThat(a.ids()).isEmpty();
        assertThat(b.ids()).containsExactly(1L, 2L);
        assertThat(first().paused()).isTrue();
        assertThat(h.ids(change(Change.RESUME, "a"))).containsExactly(1L, 2L);
    }

    @Test
    void aMessageThatExpiresBehindOneThatLivesLongerCountsAsMissed() {
        Clients clients = topic(Map.of("subscriptions", Map.of("a", "#")));
        clients.send(10, List.of(new Spec(1), new Spec(2, "", 100, 0, 8)));
        h.tick(1_000);
        assertThat(clients.subscribe(10, 10, new SubscriptionSpec("a", "", true))
                        .ids())
                .containsExactly(1L);
        assertThat(first().missed()).isEqualTo(1);
    }

    @Test
    void delayedMessagesOfADeletedOneNeitherFillTheTopicNorHideUnroutedOnes() {
        Clients clients = topic(Map.of("maxMessages", 1, "overflow", "reject", "subscriptions", Map.of("a", "#")));
        clients.send(10, List.of(new Spec(1, "", 0, 60_000, 8)));
        change(Change.DELETE, "a");
        clients.send(10, Harness.plain(2, 1));
        assertThat(h.stats(10).counters().dropped(DropReason.UNROUTED)).isEqualTo(1);
    }
}
