package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand.Request;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader asks where the messages of a waiting delivery are, after their entry was released. */
class DeliveryLocationsTest {
    private static final long QUEUE = 10;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    DeliveryLocationsTest() {
        h.queue(QUEUE, QueueOptions.DEFAULT);
    }

    private Effect.Deliver deliverFour() {
        return only(clients.send(QUEUE, plain(1, 4)), Effect.Deliver.class).get(0);
    }

    private long relocate(Effect.Deliver deliver, int firstOrdinal, int count) {
        List<MessageRange> ranges = List.of(new MessageRange(deliver.index(), firstOrdinal, count));
        h.apply(new RelocateCommand(QUEUE, ranges, Messages.read(h.log, ranges)).forGroup(TENANT, GROUP));
        return h.index;
    }

    private List<Effect.Deliver> locate(Effect.Deliver deliver) {
        return h.machine.consumers().locate(GROUP, ORIGIN, deliver);
    }

    @Test
    void findsTheUnackedPartsOfOneDeliveryToAConsumer() {
        Clients.Taker taker = clients.subscribe(QUEUE, 10);
        Effect.Deliver deliver = deliverFour();
        clients.send(QUEUE, plain(5, 2));
        assertThat(locate(deliver)).containsExactly(deliver);

        h.apply(h.settle(taker.sender, taker.consumerEpoch, 1, Harness.ack(2, 2)));
        long first = relocate(deliver, 0, 1);
        long second = relocate(deliver, 2, 2);
        assertThat(locate(deliver))
                .extracting("previousTag", "firstTag", "count", "index", "firstOrdinal")
                .containsExactly(tuple(0L, 1L, 1, first, 0), tuple(1L, 3L, 2, second, 0));

        h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, taker.sender));
        assertThat(locate(deliver)).isEmpty();
    }

    @Test
    void findsTheMessagesOfAPullReceiveUntilItsLeaseExpires() {
        Request request = new Request(7, QUEUE, "", 4, 1 << 20, 20_000, 1_000);
        h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 7));
        Effect.Deliver deliver = deliverFour();

        long index = relocate(deliver, 0, 4);
        assertThat(locate(deliver))
                .extracting("sender", "firstTag", "count", "index")
                .containsExactly(tuple(7L, deliver.firstTag(), 4, index));

        h.tick(1_000);
        assertThat(locate(deliver)).isEmpty();
    }
}
