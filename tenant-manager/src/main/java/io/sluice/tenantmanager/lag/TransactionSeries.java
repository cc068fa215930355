package io.sluice.tenantmanager.lag;

import io.sluice.metrics.Meters;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The Prometheus series of one tenant's unfinished Kafka transactions. Immutable.
 *
 * @param named the transactions that have blocked readers longest, oldest first; each gets its own series
 */
public record TransactionSeries(String tenant, int count, long oldestAgeMs, List<Named> named) {
    static final List<Meters.Column> OF_TENANT = List.of(
            new Meters.Column("sluice_transactions_open", "Unfinished transactions of Kafka's clients"),
            new Meters.Column("sluice_transactions_oldest_age_seconds", "Age of the oldest unfinished transaction"));
    static final List<Meters.Column> OF_NAMED =
            List.of(new Meters.Column("sluice_transaction_age_seconds", "Age of a transaction that blocks readers"));

    private static final int MAX_NAMED = 3;

    /**
     * The minimum age for a transaction's own series. Flink takes a new id for each transaction, and these must not all
     * become series.
     */
    private static final long NAMED_AGE_MS = 180_000;

    private static final int ROWS_OF_A_GROUP = 20;
    private static final int MAX_GROUPS = 100;

    /** @param labels alternating names and values, without the tenant */
    public record Named(List<String> labels, long ageMs) {}

    /**
     * Collects the tenant's series, with a query to one queue group at a time. The future never fails.
     *
     * @param silentShards the shards whose groups are skipped; this adds the shards that do not respond
     */
    public static Future<TransactionSeries> collect(
            TransactionReader reader, TenantRecord tenant, Set<Integer> silentShards) {

        Future<TransactionSeries> all = Future.succeededFuture(
                new TransactionSeries(tenant.name(), /* count= */ 0, /* oldestAgeMs= */ 0, List.of()));
        for (GroupRecord home : homes(tenant)) {
            all = all.compose(earlier -> silentShards.contains(home.shard())
                    ? Future.succeededFuture(earlier)
                    : reader.unfinished(home, TransactionPage.Cursor.NONE, ROWS_OF_A_GROUP)
                            .map(page -> earlier.plus(home.name(), page))
                            .onFailure(failure -> {
                                // A shard that a group has just left still responds for its other groups.
                                if (!(failure instanceof ReplyException reply
                                        && reply.failureCode() == ErrorCode.NOT_FOUND.wire())) {
                                    silentShards.add(home.shard());
                                }
                            })
                            .otherwise(earlier));
        }
        return all;
    }

    /** Returns the number of operations that {@link #collect} counts against the tenant's rate limit. */
    public static int cost(TenantRecord tenant) {
        return homes(tenant).size();
    }

    private static List<GroupRecord> homes(TenantRecord tenant) {
        return tenant.homeGroups().values().stream()
                .filter(LagWalk::hasStreams)
                .limit(MAX_GROUPS)
                .toList();
    }

    private TransactionSeries plus(String group, TransactionPage page) {
        Stream<Named> more = page.rows().stream()
                .filter(row -> row.ageMs() >= NAMED_AGE_MS && !row.topics().isEmpty())
                .map(row -> new Named(
                        List.of("group", group, "transactional_id", LagSeries.label(row.name())), row.ageMs()));
        return new TransactionSeries(
                tenant,
                count + page.unfinishedCount(),
                page.rows().stream().mapToLong(TransactionPage.Row::ageMs).reduce(oldestAgeMs, Math::max),
                Stream.concat(named.stream(), more)
                        .sorted(Comparator.comparingLong(each -> -each.ageMs))
                        .limit(MAX_NAMED)
                        .toList());
    }

    Meters.Row row() {
        return new Meters.Row(List.of("tenant", tenant), List.of((double) count, oldestAgeMs / 1e3));
    }

    /** Returns the rows of single transactions. Each tenant's oldest transaction comes before any tenant's second. */
    static Stream<Meters.Row> namedRows(List<TransactionSeries> tenants) {
        return IntStream.range(0, MAX_NAMED)
                .boxed()
                .flatMap(rank -> tenants.stream()
                        .filter(each -> rank < each.named.size())
                        .map(each -> each.row(each.named.get(rank))));
    }

    private Meters.Row row(Named one) {
        return new Meters.Row(
                Stream.concat(Stream.of("tenant", tenant), one.labels.stream()).toList(), List.of(one.ageMs / 1e3));
    }
}
