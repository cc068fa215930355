package io.sluice.tenantmanager.lag;

import io.sluice.metrics.Meters;
import io.sluice.protocol.MappedNames;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lag.UncommittedPartitions.Reading;
import io.sluice.tenantmanager.lists.GroupMemberList;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the Prometheus series for the lag of Kafka consumer groups, their stalled partitions, and unfinished Kafka
 * transactions. Collecting them needs queries to the data shards, so it happens in background rounds over all tenants,
 * and {@code /metrics} shows the result of the last round. Only the leader of the control shard does this, so that each
 * series appears on one node.
 *
 * <p>Rounds run on one Vert.x context; the series may be read on any thread.
 */
public final class LagWatch implements AutoCloseable {
    private static final long PAUSE_MS = 5_000;
    private static final long MAX_PAUSE_MS = 60_000;

    /** The maximum number of series of one tenant, so that it cannot displace all others. */
    private static final int MAX_SERIES_PER_TENANT = 20;

    private final Vertx vertx;
    private final ConsumerLags lags;
    private final GroupMemberList members;
    private final UncommittedPartitions uncommitted = new UncommittedPartitions(this::readUncommitted);
    private final BooleanSupplier leads;
    private final int max;
    private volatile List<LagSeries> shown = List.of();
    private volatile List<TransactionSeries> shownTransactions = List.of();
    private volatile List<Meters.Row> shownStalls = List.of();
    private volatile boolean closed;

    /** @param max the maximum number of series of each metric */
    public LagWatch(Vertx vertx, ConsumerLags lags, GroupMemberList members, BooleanSupplier leads, int max) {
        this.vertx = vertx;
        this.lags = lags;
        this.members = members;
        this.leads = leads;
        this.max = max;
    }

    public LagWatch start(Meters meters) {
        show(meters, LagSeries.COLUMNS, () -> shown.stream().map(LagSeries::row));
        show(
                meters,
                TransactionSeries.OF_TENANT,
                () -> shownTransactions.stream().map(TransactionSeries::row));
        show(meters, TransactionSeries.OF_NAMED, () -> TransactionSeries.namedRows(shownTransactions));
        show(meters, StalledPartitions.COLUMNS, () -> shownStalls.stream());
        pause(PAUSE_MS, new StalledPartitions());
        return this;
    }

    private void show(Meters meters, List<Meters.Column> columns, Supplier<Stream<Meters.Row>> rows) {
        meters.table(
                columns,
                limit -> rows.get().limit(leads.getAsBoolean() ? limit : 0).toList());
    }

    private Future<Reading> readUncommitted(String name, String home, ConsumerLags.Group group, int maxCount) {
        TenantRecord tenant = lags.state().tenant(name);
        GroupRecord homeGroup = tenant == null ? null : tenant.group(home);
        if (tenant == null || homeGroup == null) {
            return Future.succeededFuture(new Reading(List.of(), Set.of()));
        }
        return members.assigned(tenant.id(), home, group.id())
                .compose(assigned -> assigned.isEmpty()
                        ? Future.failedFuture("the consumer group has no assignments at the moment")
                        : lags.uncommitted(tenant, homeGroup, group, assigned, maxCount)
                                .map(topics -> new Reading(topics, queuesOf(assigned))));
    }

    private static Set<String> queuesOf(Map<String, List<Integer>> assigned) {
        return assigned.entrySet().stream()
                .filter(topic -> !topic.getValue().isEmpty())
                .map(topic -> MappedNames.queue(topic.getKey()))
                .collect(Collectors.toSet());
    }

    private void pause(long ms, StalledPartitions stalls) {
        vertx.setTimer(ms, timer -> new Round(stalls).after(""));
    }

    @Override
    public void close() {
        closed = true;
    }

    /** One pass through all tenants. It yields the event loop after each tenant. */
    private final class Round {
        private final long startNs = System.nanoTime();
        private final Set<Integer> silentShards = new HashSet<>();
        private final StalledPartitions stalls;
        private List<LagSeries> found = List.of();
        private List<TransactionSeries> transactions = List.of();

        Round(StalledPartitions stalls) {
            this.stalls = stalls;
        }

        private Future<LagWalk.Result> walk(TenantRecord tenant) {
            long nowMs = TimeUnit.NANOSECONDS.toMillis(startNs);
            UncommittedPartitions.Pass pass = uncommitted.begin(tenant.name(), nowMs);
            return new LagWalk(lags, tenant, MAX_SERIES_PER_TENANT, silentShards)
                    .observedBy((home, group) -> stalls.compare(
                            tenant.name(), home, group, pass.waiting(home, group), pass.unassigned(home, group), nowMs))
                    .run()
                    .andThen(walked -> pass.end());
        }

        void after(String tenant) {
            if (closed) {
                return;
            }
            Map.Entry<String, TenantRecord> next = lags.state().tenants().higherEntry(tenant);
            if (next == null || max == 0 || !leads.getAsBoolean()) {
                shown = found;
                shownTransactions = transactions;
                shownStalls = stalls.rows(MAX_SERIES_PER_TENANT, max);
                uncommitted.retain(next == null ? lags.state().tenants().keySet() : Set.of());
                // The pause grows with the duration of the round, so rounds are rarer with many tenants.
                long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
                pause(Math.min(MAX_PAUSE_MS, PAUSE_MS + 10 * tookMs), stalls.nextRound());
                return;
            }
            Context context = vertx.getOrCreateContext();
            Future<TransactionSeries> unfinished = TransactionSeries.collect(
                    new TransactionReader(lags.state(), lags.shards()), next.getValue(), silentShards);
            unfinished
                    .compose(asked -> walk(next.getValue()))
                    .onComplete(walked -> context.runOnContext(turn -> {
                        if (walked.succeeded() && !walked.result().series().isEmpty()) {
                            add(walked.result().series());
                        }
                        if (unfinished.succeeded() && unfinished.result().count() > 0) {
                            add(unfinished.result());
                        }
                        after(next.getKey());
                    }));
        }

        private void add(TransactionSeries more) {
            transactions = Stream.concat(transactions.stream(), Stream.of(more))
                    .sorted(Comparator.comparingLong(each -> -each.oldestAgeMs()))
                    .limit(max)
                    .toList();
        }

        private void add(List<LagSeries> more) {
            found = LagSeries.furthestBehind(
                    Stream.concat(found.stream(), more.stream()).toList(), max);
        }
    }
}
