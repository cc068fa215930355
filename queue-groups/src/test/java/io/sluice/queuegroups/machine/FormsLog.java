package io.sluice.queuegroups.machine;

import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** A log for {@link RecordedLogs} that takes a queue in use through every change of form. */
final class FormsLog {
    private static final long QUEUE = 10;
    private static final long COMMITTER = 900;
    private static final String FORMS = "work topic stream state work stream work state topic state stream topic work";
    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private final int epoch = h.openProducer(COMMITTER);
    private long sequence;
    private long nextId;

    private FormsLog() {}

    static Collection<ByteBuffer> entries() {
        FormsLog log = new FormsLog();
        log.h.apply(new RaiseVersionCommand(3).forShard());
        List.of(FORMS.split(" ", -1)).forEach(log::use);
        List.of("work", "topic").forEach(log::shrink);
        return log.h.log.values();
    }

    private void define(String form, int maxMessages) {
        clients.take(h.queue(
                QUEUE,
                QueueOptions.DEFAULT.with(Map.of(
                        "form",
                        form,
                        "defaultSubscription",
                        "all",
                        "maxMessages",
                        maxMessages,
                        "overflow",
                        form.equals("state") ? "reject" : "drop-oldest"))));
    }

    private List<Messages.Spec> messages(int count) {
        return LongStream.generate(() -> nextId++)
                .limit(count)
                .mapToObj(id -> new Messages.Spec(id).withKey("k" + id % 5))
                .toList();
    }

    private void use(String form) {
        define(form, 12);
        clients.send(QUEUE, messages(4));
        refill();
        SubscriptionSpec expiring = new SubscriptionSpec("s" + nextId, "k1", true)
                .withExpireAfterMs(500)
                .withExclusive(true);
        Clients.Taker other = clients.subscribe(QUEUE, 1, form.equals("work") ? SubscriptionSpec.NONE : expiring);
        Clients.Taker worker = clients.subscribe(QUEUE, 2);
        clients.send(QUEUE, messages(7));
        worker.failAll();
        transact(worker);
        h.apply(Harness.publish(COMMITTER, epoch, ++sequence, false, QUEUE, Harness.plain(nextId++, 1))
                .mandatory());
        other.unsubscribe();
        worker.unsubscribe();
        if (form.equals("state")) {
            clients.apply(
                    new PurgeQueueCommand(h.nextControlIndex(), QUEUE, false).forGroup(Harness.TENANT, Harness.GROUP));
            clients.send(QUEUE, messages(6));
            clients.send(QUEUE, List.of(new Messages.Spec(0).withKey("k2").withBody(0)));
        }
        clients.pass(300);
    }

    private void refill() {
        OutboxId id = new OutboxId(Harness.TENANT, Harness.GROUP, Harness.GROUP, QUEUE);
        for (OutboxHead head = h.machine.outboxes().head(id, 3);
                head != null;
                head = h.machine.outboxes().head(id, 3)) {
            clients.apply(new ForwardCommand(
                            QUEUE,
                            Harness.GROUP,
                            head.firstPosition(),
                            (int) MessageRange.messages(head.ranges()),
                            Messages.read(h.log, head.ranges()))
                    .forGroup(Harness.TENANT, Harness.GROUP));
        }
    }

    /** Acks a pushed delivery with a result for another shard, and takes a message from there. */
    private void transact(Clients.Taker worker) {
        ByteBuffer result = Messages.encode(messages(1));
        long tag = worker.out.firstKey();
        TransactionParts parts = new TransactionParts(
                List.of(9L),
                List.of(new TransactionParts.Pushed(
                        Harness.GROUP, worker.sender, worker.consumerEpoch, Harness.ack(tag, tag))));
        List<PublishCommand.Section> sections = List.of(new PublishCommand.Section(90, 1, result.remaining(), 0));
        clients.apply(new PublishCommand(epoch, ++sequence, true, sections, List.of(), result, parts)
                .from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, COMMITTER));
        clients.apply(new ForwardCommand(QUEUE, 9, nextId, 1, result).forGroup(Harness.TENANT, Harness.GROUP));
    }

    private void shrink(String form) {
        define(form, 0);
        clients.send(QUEUE, messages(1_100));
        define(form, 2);
        clients.pass(0);
    }
}
