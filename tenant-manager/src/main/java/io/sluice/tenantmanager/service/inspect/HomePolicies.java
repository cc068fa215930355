package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.NamePattern;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyPage;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a queue group's RabbitMQ-style policies, which determines the policy of a queue outside the data shard. It
 * follows the same rules as the shard's state machine. The checks of planned changes use it, and so does the copying of
 * a policy to all partitions of a queue.
 *
 * <p>Policies are stored in the <em>home group</em>, which contains partition 0 of each queue. This class needs format
 * version 5. Immutable.
 */
public final class HomePolicies {
    private static final int PAGE_SIZE = 200;

    private final List<Ranked> ranked;
    private final boolean everHadAny;

    /**
     * A policy with its compiled pattern.
     *
     * @param forPartitions false for a policy from before format version 5, which skips partitioned queues
     */
    private record Ranked(PolicySpec spec, NamePattern pattern, Set<PolicyTarget> targets, boolean forPartitions) {
        Ranked(PolicySpec spec, boolean forPartitions) {
            this(spec, NamePattern.compile(spec.pattern()), spec.targets(), forPartitions);
        }
    }

    private HomePolicies(List<Ranked> all, boolean everHadAny) {
        this.ranked = all.stream()
                .sorted(Comparator.comparingInt((Ranked each) -> each.spec.priority())
                        .reversed()
                        .thenComparing(each -> each.spec.name()))
                .toList();
        this.everHadAny = everHadAny;
    }

    /** Reads the policies, and applies {@code use} to them off the event loop, since matching many names takes long. */
    public static <T> Future<T> read(DataShards shards, GroupRecord home, Function<HomePolicies, T> use) {
        return pages(shards, home, /* afterId= */ 0, new ArrayList<>()).compose(policies -> {
            var context = Vertx.currentContext();
            return context == null || policies.ranked.isEmpty()
                    ? Future.succeededFuture(use.apply(policies))
                    : context.executeBlocking(() -> use.apply(policies), false);
        });
    }

    private static Future<HomePolicies> pages(DataShards shards, GroupRecord home, long afterId, List<Ranked> found) {
        PolicyPage.Query query = new PolicyPage.Query(home.id(), afterId, PAGE_SIZE);
        return PartitionCalls.withTimeout(home, shards.ask(home.shard(), ShardQuestion.HOME_POLICIES, query))
                .compose(page -> {
                    // A new group has no policy yet. If a ready group is missing, it has just moved.
                    if (!page.found() && home.ready()) {
                        return Future.failedFuture("group " + home.name() + " is not in shard " + home.shard());
                    }
                    List<RoutingPage.Item> items = page.policies().items();
                    items.forEach(item -> found.add(new Ranked(
                            ((RoutingChange.PutPolicy) item.decoded()).policy(), item.id() >= page.firstReachingId())));
                    return items.size() < PAGE_SIZE
                            ? Future.succeededFuture(new HomePolicies(found, page.lastId() > 0))
                            : pages(shards, home, items.get(PAGE_SIZE - 1).id(), found);
                });
    }

    public boolean everHadAny() {
        return everHadAny;
    }

    /** Returns the policies as they would be after that change. */
    public HomePolicies after(RoutingChange change) {
        List<Ranked> all = new ArrayList<>(ranked);
        if (change instanceof RoutingChange.PutPolicy put) {
            all.removeIf(each -> each.spec.name().equals(put.policy().name()));
            all.add(new Ranked(put.policy(), true));
        } else if (change instanceof RoutingChange.DeletePolicy delete) {
            all.removeIf(each -> each.spec.name().equals(delete.name()));
        }
        return new HomePolicies(all, true);
    }

    /** Returns the policy that applies to each partition of the queue, or null. */
    public @Nullable PolicySpec choose(QueueRecord queue, QueueOptions own) {
        Ranked first = firstMatch(queue, own);
        boolean applies =
                first != null && (Partitions.count(own) == 1 || first.forPartitions && first.spec.fitsPartitions(own));
        return first != null && applies ? queue.role().restrict(first.spec) : null;
    }

    /** Returns the queue's options, including those from its policy. */
    public QueueOptions effective(QueueRecord queue) {
        PolicySpec policy = choose(queue, queue.options());
        return policy == null ? queue.options() : policy.over(queue.options());
    }

    /**
     * Returns the policy that would change the queue if it had no partitions, or null. It finds only a policy that
     * skips partitioned queues, because it was created before the cluster had format version 5.
     */
    public @Nullable PolicySpec skippedOldPolicy(QueueRecord queue, QueueOptions own) {
        Ranked first = firstMatch(queue, own);
        return first != null && !first.forPartitions && !first.spec.over(own).equals(own) ? first.spec : null;
    }

    /** Returns the alternate exchange that the policy of an exchange gives it, or an empty string. */
    public String alternateOf(String exchange) {
        return ranked.stream()
                .filter(each -> each.targets.contains(PolicyTarget.EXCHANGE) && each.pattern.isFoundIn(exchange))
                .findFirst()
                .map(each -> each.spec.alternate())
                .orElse("");
    }

    public List<PolicySpec> all() {
        return ranked.stream().map(Ranked::spec).toList();
    }

    private @Nullable Ranked firstMatch(QueueRecord queue, QueueOptions own) {
        PolicyTarget target = PolicyTarget.of(own);
        String name = queue.role().policyName(queue.name(), own);
        if (target == null || name == null) {
            return null;
        }
        return ranked.stream()
                .filter(each -> each.targets.contains(target) && each.pattern.isFoundIn(name))
                .findFirst()
                .orElse(null);
    }
}
