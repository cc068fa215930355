package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.sluice.mixed.run.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules to one tenant. It takes a census before and after each operation that is more than traffic.
 *
 * <p><em>Confined to:</em> the test's thread.
 */
public final class Judge {
    /** How long a message may be on the move between two queues, or a counter may be behind. */
    private static final Duration IN_MOTION = Duration.ofSeconds(6);

    private final Tenant tenant;
    private final CensusTaker taker;
    private final Ledger ledger;
    private final MessageRule messages;
    private final OrderRule order;
    private final TransactionRule transactions;
    private final DeferralRule deferrals;
    private final PermissionRule permissions = new PermissionRule();
    private final QuotaRule quotas;
    private Census last = Census.EMPTY;
    private boolean outdated;

    /** What an operation can do to a tenant. */
    public enum Effect {
        /** Publishes or settles messages. */
        TRAFFIC,
        /** Opens or closes a consumer, or only looks. */
        CLIENTS,
        CHANGE,
        RESTART
    }

    public Judge(Nodes nodes, Tenant tenant) {
        this.tenant = tenant;
        taker = new CensusTaker(nodes, tenant);
        ledger = new Ledger(tenant.name());
        messages = new MessageRule(nodes, ledger);
        order = new OrderRule(ledger);
        transactions = new TransactionRule(ledger);
        deferrals = new DeferralRule(ledger, messages);
        quotas = new QuotaRule(nodes, tenant);
    }

    Tenant tenant() {
        return tenant;
    }

    public Ledger ledger() {
        return ledger;
    }

    public TransactionRule transactions() {
        return transactions;
    }

    public DeferralRule deferrals() {
        return deferrals;
    }

    public PermissionRule permissions() {
        return permissions;
    }

    /** @param throughOutbox whether it is a transaction's result, which no queue's figures count on its way */
    public void confirmed(Operation operation, Target target, String body, boolean throughOutbox) {
        permissions.used(operation, "publish:" + target);
        QuotaRule.checkSize(body, last);
        messages.confirmed(ledger.entry(Ledger.idOf(body)), throughOutbox);
    }

    public Holder subscribed(Operation operation, String subscription) {
        Holder holder = new Holder(operation.target(), subscription, "a consumer of " + operation.text("protocol"));
        order.add(holder);
        messages.subscribed(holder.queue);
        return holder;
    }

    public void delivered(Operation subscribed, Holder holder, String body) {
        permissions.used(subscribed, "consume:" + holder.queue);
        transactions.shown(Ledger.idOf(body), holder.description);
        deferrals.shown(Ledger.idOf(body), holder.description);
        holder.ids.add(ledger.entry(Ledger.idOf(body)).id);
    }

    /** The form of a queue at the last census, or an empty text. */
    public String formOf(Target queue) {
        return last.queues().containsKey(queue)
                ? last.queues().get(queue).figures().getString("form")
                : "";
    }

    /** Whether the last census lets a new consumer expect a message. */
    public boolean promisesMessage(Target queue) {
        QueueState state = last.queues().get(queue);
        return state != null && state.hasForm("work") && state.figure("ready") > 0 && state.figure("unacked") == 0;
    }

    /** Whether, by the last census, a new consumer of the work queue must get the messages of hung ones. */
    public boolean freesHungMessages(Target queue) {
        QueueState state = last.queues().get(queue);
        return state != null
                && state.hasForm("work")
                && state.timesOutSoon()
                && !state.figures().getBoolean("paused", false)
                && !state.figures().getString("consumerMode", "").equals("exclusive")
                && last.quota("unackedMessages") == Long.MAX_VALUE;
    }

    /** Whether the last census lists one of these messages in the queue. */
    public boolean hasAny(Target queue, Set<String> bodies) {
        Set<String> ids = bodies.stream().map(Ledger::idOf).collect(Collectors.toSet());
        QueueState state = last.queues().get(queue);
        return state != null && state.messages().stream().anyMatch(stored -> ids.contains(stored.id()));
    }

    public void awaitReport() {
        quotas.awaitReport(last);
    }

    public void before(Operation operation, Effect effect) {
        if (outdated && effect != Effect.TRAFFIC) {
            conclude(operation.node());
        }
        if (effect == Effect.CHANGE && last.expiresSoon()) {
            // A deletion takes the queue's counters with it, so an expiry just before it would have no witness.
            Eventually.holdsWithin(IN_MOTION, () -> {
                Census former = last;
                conclude(operation.node());
                return last.equals(former) || !last.expiresSoon();
            });
        }
    }

    public void after(Operation operation, Effect effect, Result result) {
        if (effect == Effect.TRAFFIC && !quotas.reported()) {
            outdated = true;
            return;
        }
        if (result.outcome() == Result.Outcome.REFUSED && result.answer().containsKey("status") && !quotas.reported()) {
            // The admin API has refused it. Whatever it did all the same, the next census shows.
            return;
        }
        if (effect == Effect.RESTART) {
            messages.restarted();
            order.doubtAll();
        } else if (effect == Effect.CHANGE && result.outcome() != Result.Outcome.REFUSED) {
            messages.answered(operation, result, last);
            transactions.changed(operation);
            deferrals.changed(operation);
            permissions.learn(result.answer());
            order.doubtAll();
        }
        Census before = last;
        boolean keeps = result.done()
                && (operation.object("query").getBoolean("keepMessages", false)
                        || operation.object("query").getBoolean("safe", false)
                        // A counter does not excuse the losses of an undeletion: its response must name them.
                        || operation.name().matches("undelete(Queue|Group|Subscription)"));
        if (keeps && before.unlisted() > 0) {
            awaitRest(operation.node());
        }
        Census now = accountedCensus(operation.node());
        if (now == null) {
            return;
        }
        if (keeps && messages.droppedByChange(before, now) > 0) {
            throw Finding.suspected(
                    Finding.Rule.MESSAGES,
                    "a change drops " + messages.droppedByChange(before, now) + " messages that it does not name");
        }
        accept(now);
        if (effect == Effect.CHANGE) {
            permissions.checkQueues(operation, before, now);
        }
        if (!operation.name().equals("awaitReport")) {
            quotas.check(operation, effect == Effect.TRAFFIC, before, now);
        }
    }

    /** Judges what has happened since the last census. */
    public void conclude(int node) {
        current(node);
    }

    /** Concludes, and returns the new census, or null while the tenant is suspended. */
    @Nullable
    Census current(int node) {
        Census now = accountedCensus(node);
        if (now != null) {
            accept(now);
        }
        return now;
    }

    @Nullable
    List<QueueState.Stored> copies(int node, Target target) {
        return taker.copies(node, target);
    }

    boolean hasStorageQuota() {
        return last.quota("storageBytes") < Long.MAX_VALUE;
    }

    /** Gives waiting messages a moment to arrive. Without it, their loss would count for later traffic. */
    private void awaitRest(int node) {
        Eventually.holdsWithin(Duration.ofSeconds(1), () -> {
            Census now = taker.take(node);
            return now == null || now.unlisted() == 0;
        });
    }

    private @Nullable Census accountedCensus(int node) {
        long startNs = System.nanoTime();
        AtomicInteger attempts = new AtomicInteger();
        Census[] now = new Census[1];
        String[] deficit = {""};
        Eventually.holdsWithin(Eventually.DEADLINE, () -> {
            now[0] = unstalledCensus(node);
            deficit[0] = now[0] == null ? "" : messages.deficit(last, now[0]);
            return deficit[0].isEmpty()
                    || attempts.incrementAndGet() > 20 && System.nanoTime() - startNs > IN_MOTION.toNanos();
        });
        if (!deficit[0].isEmpty()) {
            throw new Finding(
                    Finding.Rule.MESSAGES, deficit[0] + "\nbefore: " + figures(last) + "\nafter: " + figures(now[0]));
        }
        return now[0];
    }

    /** The end of a transaction reaches its partitions after its answer. */
    private @Nullable Census unstalledCensus(int node) {
        Census[] now = new Census[1];
        boolean flows = Eventually.holdsWithin(Nodes.PATIENCE, () -> {
            now[0] = taker.take(node);
            return now[0] == null || transactions.stalled(now[0]).isEmpty();
        });
        if (!flows) {
            throw new Finding(
                    Finding.Rule.TRANSACTIONS,
                    "stalled readers: no transaction is open in " + transactions.stalled(now[0]) + figures(now[0]));
        }
        return now[0];
    }

    private static String figures(Census census) {
        return census.queues().entrySet().stream()
                .map(queue -> {
                    JsonObject shown = queue.getValue().figures().copy();
                    shown.getMap()
                            .keySet()
                            .retainAll(
                                    Set.of("form", "local", "partitions", "in", "out", "depth", "unacked", "dropped"));
                    return "\n  " + queue.getKey() + " " + shown + " lists "
                            + queue.getValue().messages().size();
                })
                .collect(Collectors.joining());
    }

    private void accept(Census now) {
        permissions.learn(now.view());
        permissions.checkWays(ledger, now);
        messages.settle(last, now);
        order.check(last, now);
        ledger.see(now);
        transactions.check(now);
        deferrals.check(last, now);
        last = now;
        outdated = false;
    }
}
