package io.sluice.tenantmanager.service.reconcile;

import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.CopySubscriptionCommand;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Copies the durable subscriptions of a topic into a partition that was added to it. Messages can arrive there before
 * the copy. So during the <em>growth</em>, which lasts until {@link #end}, the placeholder subscription
 * {@link DurablePage#GROWTH} retains all messages of that partition. Each method may be retried. Safe for any thread.
 *
 * @param first partition 0 of the topic
 * @param second partition 1, which may be the added one
 */
record TopicGrowth(DataShards shards, long tenantId, QueuePart first, QueuePart second, QueuePart added) {
    private static final int PAGE_SIZE = 100;

    Future<Boolean> isUnderWay() {
        return page(added, "", 0).map(DurablePage::growing);
    }

    /** Copies the topic's durable subscriptions. Fails unless the added partition then has all of them. */
    Future<Void> copySubscriptions() {
        Future<Predicate<String>> wanted =
                second.queue().ready() ? ofWholeTopic("", new HashSet<>()) : Future.succeededFuture(name -> true);
        return wanted.compose(names -> copyAfter("", (name, mode) -> names.test(name)));
    }

    /**
     * Copies the modes of the declared subscriptions. This is for a stream without {@code keepUnacked}, whose added
     * partition has no growth and gets only those subscriptions.
     */
    Future<Void> copyModes(Predicate<String> declared) {
        return copyAfter("", (name, mode) -> mode != SubscriptionMode.DEFAULT && declared.test(name));
    }

    /**
     * Returns a test for the subscriptions of the whole topic. A subscription that partition 1 lacks was created for
     * partition 0 alone, unless partition 1 is new itself.
     */
    private Future<Predicate<String>> ofWholeTopic(String after, Set<String> names) {
        return page(second, after, PAGE_SIZE).compose(page -> {
            if (page.growing()) {
                return Future.succeededFuture(name -> true);
            }
            page.subscriptions().forEach(each -> names.add(each.name()));
            return page.next().isEmpty() ? Future.succeededFuture(names::contains) : ofWholeTopic(page.next(), names);
        });
    }

    private Future<Void> copyAfter(String name, BiPredicate<String, SubscriptionMode> wanted) {
        return page(first, name, PAGE_SIZE)
                .compose(page -> modesAfter(name, page.next(), new HashMap<>())
                        .compose(modes -> copy(page.subscriptions().stream()
                                .map(each -> new CopySubscriptionCommand(
                                        added.queue().id(),
                                        each,
                                        modes.getOrDefault(each.name(), SubscriptionMode.DEFAULT)))
                                .filter(each -> wanted.test(each.durable().name(), each.mode()))
                                .toList()))
                        .compose(copied ->
                                page.next().isEmpty() ? Future.succeededFuture() : copyAfter(page.next(), wanted)));
    }

    /**
     * Reads the modes of the subscriptions in partition 0. They need a separate query, because the wire format of a
     * {@link DurablePage} has no field for them.
     *
     * @param last the last name of interest, or empty for all
     */
    private Future<Map<String, SubscriptionMode>> modesAfter(
            String name, String last, Map<String, SubscriptionMode> modes) {
        GroupRecord home = first.group();
        return PartitionCalls.withTimeout(
                        home,
                        shards.subscriptions(
                                home.shard(), home.id(), first.queue().id(), name, PAGE_SIZE))
                .compose(found -> {
                    found.forEach(each -> modes.put(each.name(), each.mode()));
                    String reached = found.size() < PAGE_SIZE
                            ? ""
                            : found.get(PAGE_SIZE - 1).name();
                    return reached.isEmpty() || !last.isEmpty() && reached.compareTo(last) >= 0
                            ? Future.succeededFuture(modes)
                            : modesAfter(reached, last, modes);
                });
    }

    private Future<Void> copy(List<CopySubscriptionCommand> commands) {
        List<Future<Void>> copies = commands.stream().map(this::copy).toList();
        return PartitionCalls.withTimeout(added.group(), Future.join(copies)).mapEmpty();
    }

    private Future<Void> copy(CopySubscriptionCommand copy) {
        return shards.tell(
                        added.group().shard(),
                        copy.forGroup(tenantId, added.group().id()))
                .compose(refusal ->
                        refusal.isPresent() ? Future.failedFuture(refusal.get().message()) : Future.succeededFuture());
    }

    /** Ends the growth. The partition then retains only the messages that its subscriptions match. */
    Future<Void> end() {
        return copySubscriptions()
                .compose(copied -> PartitionCalls.withTimeout(
                        added.group(),
                        shards.dropSubscription(
                                added.group().shard(),
                                tenantId,
                                added.group().id(),
                                added.queue().id(),
                                DurablePage.GROWTH,
                                /* delete= */ true)))
                .mapEmpty();
    }

    private Future<DurablePage> page(QueuePart part, String after, int max) {
        var query = new DurablePage.Query(part.group().id(), part.queue().id(), after, max);
        return PartitionCalls.withTimeout(part.group(), shards.ask(part.group().shard(), ShardQuestion.DURABLES, query))
                .compose(page -> page.found()
                        ? Future.succeededFuture(page)
                        : Future.failedFuture(part.address() + " is not in shard "
                                + part.group().shard()));
    }
}
