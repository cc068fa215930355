package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Messages.Spec;
import io.sluice.queuegroups.machine.store.LiveRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A queue whose definition declares subscriptions, for the tests of changed filters and selectors. */
final class DeclaringRig {
    static final long QUEUE = 10;

    final Harness h = new Harness();
    final Clients clients = new Clients(h);
    final Map<String, Object> options = new TreeMap<>();
    private final Map<String, String> filters = new TreeMap<>();
    private final Map<String, String> selectors = new TreeMap<>();
    private long lastId;

    DeclaringRig(String form, int version) {
        h.apply(new RaiseVersionCommand(version).forShard());
        options.put("form", form);
        options.put("maxDeliveries", 1_000);
    }

    DeclaringRig(String form) {
        this(form, FormatVersion.NEWEST);
    }

    void declare(String name, String filter, String where) {
        filters.put(name, filter);
        selectors.put(name, where);
        selectors.values().removeIf(String::isEmpty);
        define();
    }

    void undeclare(String name) {
        filters.remove(name);
        selectors.remove(name);
        define();
    }

    void define() {
        QueueOptions all =
                QueueOptions.DEFAULT.with(options).with(Map.of("subscriptions", filters, "selectors", selectors));
        clients.take(h.queueAsLeader(QUEUE, all, 0));
        assertThat(h.machine.groups().quarantineCause(GROUP)).isNull();
    }

    long nextId() {
        return ++lastId;
    }

    /** Publishes one message for each key. The header of each has the message's number. */
    void publish(long delayMs, String... keys) {
        List<Spec> batch = new ArrayList<>();
        for (String key : keys) {
            long id = nextId();
            batch.add(new Spec(id, key, 0, delayMs, 8).withHeader("" + id));
        }
        clients.send(QUEUE, batch);
    }

    Taker join(String name, int prefetch) {
        return clients.subscribe(QUEUE, prefetch, new SubscriptionSpec(name, "", true));
    }

    /** Acks everything that the consumer has or gets now, and returns the numbers in the order of delivery. */
    List<Long> drain(Taker taker) {
        List<Long> all = new ArrayList<>();
        for (TestSelectorScanner.settle(clients); !taker.out.isEmpty(); TestSelectorScanner.settle(clients)) {
            all.addAll(taker.ids());
            taker.ackAll();
        }
        return all;
    }

    SubscriptionStats stats(String name) {
        return h.machine.queues().subscriptions(GROUP, QUEUE, "", 100).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    MatchSurvey survey(String name) {
        return h.machine.groups().matchSurvey(new MatchSurvey.Query(GROUP, QUEUE, name));
    }

    /** Soft-deletes the subscription, and returns the id of the deletion. */
    long softDelete(String name) {
        long id = h.nextControlIndex();
        tell(id, Step.DELETE, id, name);
        return id;
    }

    void undelete(long deletionId, String name) {
        tell(h.nextControlIndex(), Step.UNDELETE, deletionId, name);
    }

    private void tell(long controlIndex, Step step, long deletionId, String name) {
        var settings = new DurablePage.Durable(name, "", "", 0, false);
        clients.apply(new SoftDeleteSubscriptionCommand(controlIndex, QUEUE, step, deletionId, settings, Long.MAX_VALUE)
                .forGroup(TENANT, GROUP));
    }

    /** Logs all live messages again, after it has moved old runs into index pages. */
    void relocate() {
        TestConsolidator.of(h).run(2);
        for (LiveRun run : Harness.found(h.machine.groups().liveRuns(0, h.index, Long.MAX_VALUE))) {
            List<MessageRange> ranges = List.of(new MessageRange(run.index(), run.firstOrdinal(), run.count()));
            clients.apply(new RelocateCommand(QUEUE, ranges, Messages.read(h.log, ranges))
                    .forGroup(TENANT, GROUP)
                    .losslessIn(h.machine.machineVersion()));
        }
    }

    void deleteQueueAndCheckLedger() {
        assertThat(h.machine.groups().quarantineCause(GROUP)).isNull();
        clients.apply(new DeleteQueueCommand(h.nextControlIndex(), QUEUE).forGroup(TENANT, GROUP));
        clients.pass(1_000);
        assertThat(h.machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
        assertThat(h.machine.ledgers().usage(TENANT).subscriptions()).isZero();
    }
}
