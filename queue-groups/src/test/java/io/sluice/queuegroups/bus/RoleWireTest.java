package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The modes of subscriptions and the roles of consumers between nodes. */
class RoleWireTest {
    @Test
    void rolesAndOffsetsArriveAsTheyWereSent() {
        var subscribed = new ShardEvent.Subscribed(1, 2, false, QueueBounds.NONE, 3, ConsumerRole.STANDBY);
        SubscriptionSpec spec = new SubscriptionSpec("s", "", true).withMode(SubscriptionMode.SINGLE);
        List<ShardEvent> events = List.of(
                subscribed,
                new ShardEvent.Resumed(subscribed, spec, List.of()),
                new ShardEvent.RoleChanged(1, 2, ConsumerRole.ACTIVE));
        EventBatch sent = new EventBatch(1, 3, 4, 6, Sharing.UNKNOWN, events);
        assertThat(WireTest.roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void demotionsArriveAsTheyWereSent() {
        List<ShardEvent> events = List.of(new ShardEvent.RoleChanged(1, 2, ConsumerRole.STANDBY, 3));
        EventBatch sent = new EventBatch(1, 3, 4, 6, Sharing.UNKNOWN, events);
        assertThat(WireTest.roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }

    @Test
    void theModeOfASubscriptionArrivesAsItWasSent() {
        SubscriptionList sent = new SubscriptionList(List.of(
                new SubscriptionStats("s", "#", true, false, 4, 5, 6, 7, 8, 9, 10, "", 11, SubscriptionMode.KEYED)));
        assertThat(WireTest.roundTrip(new SubscriptionsWire(), sent)).isEqualTo(sent);
    }
}
