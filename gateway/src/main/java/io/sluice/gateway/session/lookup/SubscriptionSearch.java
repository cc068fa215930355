package io.sluice.gateway.session.lookup;

import io.sluice.gateway.session.scope.SessionLoop;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.FoundSubscription;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Searches for a durable subscription by name. Unless its queue is known, it queries one queue after the other, among
 * all defined queues that the client may consume and that are not work queues.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class SubscriptionSearch {
    private final SessionScope scope;
    private final String name;
    private final ArrayDeque<QueueRef> topics = new ArrayDeque<>();
    private final Promise<Optional<FoundSubscription>> found = Promise.promise();
    private final Runnable queryNext = this::queryNext;

    public SubscriptionSearch(SessionScope scope, String name) {
        this.scope = scope;
        this.name = name;
    }

    /**
     * Returns the first durable subscription with the name, or empty. Each query costs one operation. The search fails
     * as soon as one query fails. Of a partitioned queue, only partition 0 is queried.
     *
     * @param likelyQueue the address of the queue to query first
     */
    public Future<Optional<FoundSubscription>> start(String likelyQueue) {
        TenantView tenant = scope.tenant();
        if (tenant != null) {
            tenant.homeGroups().forEach(group -> addTopics(group, likelyQueue));
        }
        queryNext();
        return found.future();
    }

    private void addTopics(GroupView group, String likelyQueue) {
        group.queues().forEach((queue, view) -> {
            if (view.options().get(QueueOption.FORM) != GroupForm.WORK
                    && scope.principal.permissions().mayConsume(group.name(), queue)) {
                QueueRef topic = new QueueRef(group.name(), queue, group.shard(), group.groupId(), view.queueId());
                if (topic.address().equals(likelyQueue)) {
                    topics.addFirst(topic);
                } else {
                    topics.addLast(topic);
                }
            }
        });
    }

    private void queryNext() {
        if (topics.isEmpty()) {
            found.complete(Optional.empty());
        } else if (!scope.flow.operations.holds(queryNext)) {
            QueueRef topic = topics.remove();
            scope.flow.operations.charge(1);
            findIn(scope, topic, name)
                    .onSuccess(each -> each.ifPresentOrElse(stats -> complete(topic, stats), queryNext))
                    .onFailure(found::fail);
        }
    }

    private void complete(QueueRef topic, SubscriptionStats stats) {
        boolean declared = PartitionedQueue.outlastsConsumers(scope, topic, new SubscriptionSpec(name, "", true));
        found.complete(Optional.of(
                new FoundSubscription(QueueAddress.of(topic.address()), stats.where(), stats.consumers(), declared)));
    }

    /**
     * Completes with the offset of a stream's durable subscription, or with 0 if there is none. It costs one operation.
     *
     * @throws Refusal if the tenant has no operation left
     */
    public static Future<Long> offsetIn(SessionScope scope, QueueRef stream, String name) {
        scope.takeOperations(1);
        return findIn(scope, stream, name)
                .map(each -> each.map(SubscriptionStats::offset).orElse(0L));
    }

    /** Completes on the connection's event loop. */
    private static Future<Optional<SubscriptionStats>> findIn(SessionScope scope, QueueRef topic, String name) {
        Promise<Optional<SubscriptionStats>> result = Promise.promise();
        query(scope.loop, topic, topic.shard(), name)
                .onComplete(response -> scope.loop.execute(() -> {
                    if (response.failed()) {
                        result.fail(new Refusal(
                                ErrorCode.UNAVAILABLE,
                                "the shard of " + topic.address() + " does not respond; try again",
                                0));
                    } else {
                        result.complete(response.result().subscriptions().stream()
                                .filter(each -> each.durable() && each.name().equals(name))
                                .findFirst());
                    }
                }));
        return result.future();
    }

    /**
     * Queries a shard for one subscription. The response contains the subscription of that name, or else the next one,
     * if any. It may arrive on any thread.
     *
     * @param name must not be empty
     */
    static Future<SubscriptionList> query(SessionLoop loop, QueueRef topic, int shard, String name) {
        return loop.node().router().subscriptions(shard, topic.groupId(), topic.queueId(), Names.justBefore(name), 1);
    }
}
