package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionPhase;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads Kafka transactions from their <em>home group</em>, which is the queue group that coordinates them. A future
 * fails if that group's shard does not respond. Safe for any thread.
 */
public record TransactionReader(ControlState state, DataShards shards) {
    /** Returns a page of unfinished transactions, oldest first. */
    public Future<TransactionPage> unfinished(GroupRecord home, TransactionPage.Cursor after, int max) {
        return ask(home, TransactionPage.Query.unfinished(home.id(), after, max));
    }

    /** Returns the oldest unfinished transaction that passes the test. */
    public Future<Optional<TransactionPage.Row>> first(GroupRecord home, Predicate<TransactionPage.Row> test) {
        return first(home, TransactionPage.Cursor.NONE, Integer.MAX_VALUE, test);
    }

    private Future<Optional<TransactionPage.Row>> first(
            GroupRecord home, TransactionPage.Cursor after, int max, Predicate<TransactionPage.Row> test) {
        return unfinished(home, after, Integer.MAX_VALUE).compose(page -> {
            Optional<TransactionPage.Row> found =
                    page.rows().stream().filter(test).findFirst();
            int left = page.unfinishedLeft(max);
            return found.isPresent() || left == 0
                    ? Future.succeededFuture(found)
                    : first(home, page.next(), left, test);
        });
    }

    /** Returns the transaction with this transactional id, if it is open now. */
    public Future<Optional<TransactionPage.Row>> open(GroupRecord home, String id) {
        return ask(home, TransactionPage.Query.one(home.id(), id))
                .map(page -> page.rows().stream()
                        .filter(row -> row.name().equals(id) && row.phase() == TransactionPhase.OPEN)
                        .findAny());
    }

    private Future<TransactionPage> ask(GroupRecord home, TransactionPage.Query query) {
        return home.ready() && state.has(FormatFeature.KAFKA_TRANSACTIONS)
                ? Surveys.withTimeout(shards.ask(home.shard(), ShardQuestion.TRANSACTIONS, query))
                : Future.succeededFuture(TransactionPage.EMPTY);
    }

    /**
     * Quotes a transactional id and replaces its control characters, because errors and audit records reach terminals
     * and logs.
     */
    public static String quote(String id) {
        return "'" + id.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ") + "'";
    }
}
