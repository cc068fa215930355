package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Routing;
import io.sluice.queuegroups.api.DeferredCounts;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.api.DeferredPage.Part;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.DeferredQueries.Found;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Adds scheduled and prepared messages, and a queue without partitions. Message N has the id {@code mN}. */
abstract class DeferringRig extends DividedQueueRig {
    private long lastRequestId;

    DeferringRig() {
        shards.queue(GROUP, OTHER, QueueOptions.DEFAULT);
    }

    /** One command of messages, some of which may have a deferral. */
    PublishCommand publishing(long queueId, ByteBuffer... messages) {
        ByteBuffer all = ByteBuffer.allocate(
                Stream.of(messages).mapToInt(ByteBuffer::remaining).sum());
        Stream.of(messages).forEach(all::put);
        PublishCommand numbered = group.next(Routing.to(""), all.flip(), messages.length, 0, false);
        int flags = Stream.of(messages)
                .mapToInt(each -> MessageFormat.flags(each, 0))
                .reduce(MessageFormat.HAS_DEFERRAL | MessageFormat.HAS_KEY, (a, b) -> a | b);
        var section = new PublishCommand.Section(queueId, messages.length, all.remaining(), flags);
        return new PublishCommand(numbered.epoch(), numbered.firstSequence(), false, List.of(section), all);
    }

    /** Its key belongs to partition N % 3. */
    static ByteBuffer message(long number, Deferral deferral) {
        return deferral.attachTo(Messages.encode(keyed(number)));
    }

    String defer(long queueId, long number, Deferral deferral) {
        return group.publish(publishing(queueId, message(number, deferral))).get(0);
    }

    String schedule(long queueId, long number, long delayMs) {
        return defer(queueId, number, Deferral.afterDelay("m" + number, delayMs));
    }

    String prepare(long queueId, long number, String owner) {
        return defer(queueId, number, Deferral.prepared("m" + number, owner, Deferral.DEFAULT_CHECK_AFTER_MS));
    }

    DecideCommand deciding(long queueId, long number, Decision decision) {
        return new DecideCommand(queueId, decision, "m" + number, ++lastRequestId);
    }

    DeferralOutcome decide(long queueId, long number, Decision decision) {
        return DecideCommand.outcomeOf(response(deciding(queueId, number, decision)));
    }

    long response(Payload command) {
        return Harness.only(group.apply(command), ShardEvent.Decided.class)
                .get(0)
                .response();
    }

    private long numberOf(Found found) {
        Run run = found.message().run();
        return Messages.id(
                EntryMessages.of(group.home().log.get(run.index()))
                        .slice(run.ordinal(), 1)
                        .slice(),
                0);
    }

    /** Reads all pages, of three messages each. */
    List<Long> list(long queueId, Part part) {
        List<Long> numbers = new ArrayList<>();
        for (Cursor after = Cursor.START; ; ) {
            var query = DeferredPage.Query.of(TENANT, new QueueId(GROUP, queueId), part, after, 3, true);
            List<Found> page = group.home().machine.deferred().page(query, group.home().nowMs);
            if (page.isEmpty()) {
                return numbers;
            }
            page.forEach(found -> numbers.add(numberOf(found)));
            after = Cursor.parse(page.get(page.size() - 1).message().cursor().toText());
        }
    }

    /** What a gateway would log after it has asked for overdue messages. */
    CheckPreparedCommand checking(String keyName, String owner) {
        var query = new DeferredPage.Query(
                TENANT, GROUP, 0, Part.OVERDUE, Cursor.START, 10, keyName, owner, List.of(), true);
        return new CheckPreparedCommand(group.home().machine.deferred().page(query, group.home().nowMs).stream()
                .map(found -> new CheckPreparedCommand.Overdue(
                        found.queueId(), found.message().checkCount(), "m" + numberOf(found)))
                .toList());
    }

    DeferredCounts counts(long queueId) {
        return group.home().machine.deferred().counts(GROUP, queueId);
    }

    /** Lets time pass, and returns what a consumer of the queue without partitions gets then. */
    List<Long> after(long ms) {
        group.pass(ms);
        forward();
        return group.drain(OTHER, SettleCommand.Outcome.ACK);
    }
}
