package io.sluice.gateway.session.lookup;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Selector;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The partitions and options of a queue that has several partitions, for the requests that go to all of them.
 * Immutable, so it does not follow a later growth of the queue.
 *
 * @param partitions the partitions, in the order of their numbers
 */
public record PartitionedQueue(List<QueueRef> partitions, QueueOptions options) {
    /**
     * Returns how many partitions the reference stands for. That is 1 if it names one partition, a temporary queue or a
     * deleted queue.
     */
    public static int count(SessionScope scope, QueueRef queue) {
        QueueView view = view(scope.tenant(), queue);
        return view == null ? 1 : view.partitions();
    }

    /** Returns the queue's definition; null if the reference names one partition, or if the queue has no definition. */
    private static @Nullable QueueView view(@Nullable TenantView tenant, QueueRef queue) {
        return queue.whole() ? partitionView(tenant, queue) : null;
    }

    /** Returns the definition of the queue or partition; null if it is temporary, deleted or replaced. */
    private static @Nullable QueueView partitionView(@Nullable TenantView tenant, QueueRef queue) {
        GroupView group = tenant == null ? null : tenant.groups().get(queue.group());
        QueueView view = group == null ? null : group.queues().get(queue.queue());
        return view != null && view.queueId() == queue.queueId() ? view : null;
    }

    /** Returns the current options of this partition, or null if this node knows no definition of it. */
    public static @Nullable QueueOptions options(SessionScope scope, QueueRef queue) {
        QueueView view = partitionView(scope.tenant(), queue);
        return view == null ? null : view.options();
    }

    /**
     * Returns whether the subscription certainly retains its messages without a consumer. That is true only for a
     * subscription that the queue's definition declares. A temporary queue may delete itself, and any client may set an
     * expiry on a durable subscription that is not declared.
     */
    public static boolean outlastsConsumers(SessionScope scope, QueueRef queue, SubscriptionSpec spec) {
        QueueView view = partitionView(scope.tenant(), queue);
        return view != null && declares(view.options(), spec);
    }

    /**
     * Returns whether a consumer can end and subscribe again at once without a loss: its subscription is durable or
     * declared, and it is not exclusive. Returns false for a temporary queue.
     */
    public static boolean allowsRestart(SessionScope scope, QueueRef queue, SubscriptionSpec spec) {
        QueueView view = partitionView(scope.tenant(), queue);
        return view != null
                && (spec.durable() || declares(view.options(), spec))
                && !spec.exclusive()
                && view.options().get(QueueOption.CONSUMER_MODE) != ConsumerMode.EXCLUSIVE;
    }

    /** Returns the partitions of a queue, and registers a route to each. Returns null if {@link #count} is 1. */
    public static @Nullable PartitionedQueue of(SessionScope scope, QueueRef queue) {
        TenantView tenant = scope.tenant();
        QueueView home = view(tenant, queue);
        if (tenant == null || home == null || home.partitions() == 1) {
            return null;
        }
        List<QueueRef> partitions = new ArrayList<>();
        for (int i = 0; i < home.partitions(); i++) {
            GroupView group = Objects.requireNonNull(tenant.groups().get(Partitions.group(queue.group(), i)));
            long queueId =
                    Objects.requireNonNull(group.queues().get(queue.queue())).queueId();
            QueueRef part = new QueueRef(group.name(), queue.queue(), group.shard(), group.groupId(), queueId, i == 0);
            // Registers the route, which from now on follows the group when it moves to another shard.
            part.route(scope.shards, tenant.tenantId());
            partitions.add(part);
        }
        return new PartitionedQueue(partitions, home.options());
    }

    /** Returns partition 0, which is in the home group. */
    public QueueRef home() {
        return partitions.get(0);
    }

    public int size() {
        return partitions.size();
    }

    public GroupForm type() {
        return options.get(QueueOption.FORM);
    }

    /**
     * Returns whether the queue's definition creates this subscription in every partition. That is always true of a
     * work queue.
     */
    public boolean declares(SubscriptionSpec spec) {
        return declares(options, spec);
    }

    private static boolean declares(QueueOptions options, SubscriptionSpec spec) {
        String defaultName = options.get(QueueOption.DEFAULT_SUBSCRIPTION);
        boolean plain = spec.withExclusive(false)
                .withMode(SubscriptionMode.DEFAULT)
                .withoutRank()
                .equals(SubscriptionSpec.NONE);
        String name = plain ? defaultName : spec.name();
        return options.get(QueueOption.FORM) == GroupForm.WORK
                || !name.isEmpty() && name.equals(defaultName)
                || options.get(QueueOption.SUBSCRIPTIONS).entries().containsKey(name);
    }

    /**
     * Returns whether the spec names a declared subscription, but another filter or selector than the declaration has.
     * Only partition 0 can tell whether the subscription had them before.
     */
    boolean differsFromDeclaration(SubscriptionSpec spec) {
        if (type() == GroupForm.WORK || !declares(spec)) {
            return false;
        }
        String filter = options.get(QueueOption.SUBSCRIPTIONS).entries().getOrDefault(spec.name(), "");
        String where = options.get(QueueOption.SELECTORS).entries().getOrDefault(spec.name(), "");
        boolean sameFilter = spec.filter().isEmpty() || spec.filter().equals(filter.isEmpty() ? KeyFilter.ALL : filter);
        boolean sameSelector = spec.where().isEmpty()
                || spec.where().equals(where)
                || Selector.problem(spec.where()) == null
                        && Selector.parse(spec.where()).equals(Selector.parse(where));
        return !sameFilter || !sameSelector;
    }

    /** Returns why the queue cannot be read as a whole with this subscription, or null. */
    public @Nullable String problem(SubscriptionSpec spec) {
        String has = home().address() + " has " + size() + " partitions";
        if (spec.start().kind() == StartPosition.Kind.OFFSET) {
            return has + ", each with its own offsets: read one partition, such as "
                    + partitions.get(1).address() + ", or start at earliest, latest or a time";
        }
        return spec.presence() == 0
                ? null
                : has + ", but session state is stored in one shard: let the subscription end by expireAfterMs";
    }
}
