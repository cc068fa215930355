package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapReservation;
import io.sluice.config.HeapUse;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.shard.dispatch.Examination;
import io.sluice.queuegroups.shard.xml.XmlMatcher;
import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class XpathMemoryTest {
    private static final long QUEUE = 10;
    private static final String BODY = "<r>" + "<a/>x".repeat(4_000) + "</r>";

    private final Harness h = new Harness();
    private final HeapAccount heap = new HeapAccount(250 << 20);
    private final List<Long> heldAtParse = new CopyOnWriteArrayList<>();

    XpathMemoryTest() {
        h.apply(new RaiseVersionCommand(4).forShard());
        Clients clients = new Clients(h);
        h.queue(QUEUE, QueueOptions.DEFAULT.with(Map.of("form", "topic")));
        h.apply(h.subscribe(2_000, QUEUE, 1, SubscriptionSpec.NONE.withWhere("XPATH '/r/a'")));
        clients.send(QUEUE, MessageWriter.toBuffer(Message.of(BODY)));
        clients.fanOut();
        clients.pass(0);
    }

    private XmlMatcher matcher() {
        heldAtParse.add(heap.heldBytes(Harness.TENANT, HeapUse.BUFFERS));
        return new XmlMatcher();
    }

    private void examine() {
        var screens = h.machine.selectorScans();
        var task = screens.taskOrRemoveRequest(
                screens.rotateRequests(Harness.TENANT, 1).get(0));
        Examination examination = new Examination(task, this::matcher, Long.MAX_VALUE, heap);
        examination.step(EntryMessages.of(h.log.get(examination.nextIndex())));
    }

    @Test
    void aTreeIsChargedBeforeItIsBuilt() {
        examine();

        assertThat(heldAtParse).containsExactly(40L * BODY.length());
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void aFullTenantWaitsForTheLoan() throws InterruptedException {
        heap.charge(Harness.TENANT, HeapUse.BACKLOG, 250 << 20);
        Thread reader = new Thread(this::examine);
        try (var other = new HeapReservation(heap, 99, HeapReservation.Kind.XPATH, "other")) {
            assertThat(other.borrow()).isTrue();
            reader.start();
            Eventually.holds(() -> !reader.isAlive() || reader.getState() == Thread.State.WAITING);
            assertThat(heldAtParse).isEmpty();
        }
        reader.join();
        assertThat(heldAtParse).containsExactly(0L);
    }
}
