package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.session.TopicPattern;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.api.GroupView;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One ListTransactions. Clients ask every broker and join the responses, so only the coordinator lists. <em>Confined
 * to:</em> one event loop.
 */
final class ListTransactionsCall {
    private static final int ROW_BYTES = 128;

    /** The limit on the matcher's steps in one task of the event loop, which take about a millisecond. */
    private static final int MAX_STEPS = 200_000;

    private final KafkaClient client;
    private final PagedResponse response;
    private final Set<ShownTransactionState> states = EnumSet.noneOf(ShownTransactionState.class);
    private final Set<String> unknownStates;
    private final Set<Long> producerIds;
    private final long olderThanMs;
    private final Map<String, Listed> listed = new TreeMap<>();
    private @Nullable TopicPattern pattern;
    private int unfinishedLeft = Integer.MAX_VALUE;

    private record Listed(long producerId, ShownTransactionState state) {}

    private ListTransactionsCall(KafkaClient client, RequestFields in) {
        this.client = client;
        this.response = new PagedResponse(client);
        this.unknownStates = new LinkedHashSet<>(in.strings("stateFilters"));
        this.producerIds = new HashSet<>(in.longs("producerIdFilters"));
        this.olderThanMs = in.int64("durationFilter");
        boolean anyState = unknownStates.isEmpty();
        for (ShownTransactionState state : ShownTransactionState.values()) {
            if (anyState || unknownStates.remove(state.kafkaName)) {
                states.add(state);
            }
        }
    }

    static Future<KafkaResponse> handle(KafkaRequest request) {
        ListTransactionsCall call = new ListTransactionsCall(request.client(), request.body());
        String pattern = request.body().nullableString("transactionalIdPattern");
        return call.response.begin(() -> call.begin(pattern));
    }

    private void begin(@Nullable String patternText) {
        try {
            pattern = patternText == null || patternText.isEmpty() ? null : TopicPattern.compile(patternText);
        } catch (IllegalArgumentException invalid) {
            end(KafkaError.INVALID_REGULAR_EXPRESSION);
            return;
        }
        response.keep(pattern == null ? 0 : pattern.heapBytes());
        GroupView home = GroupCoordinators.listedHome(client);
        if (home == null || !client.principal().permissions().mayTransactIn(client.group())) {
            end(KafkaError.NONE);
        } else {
            ask(home, TransactionPage.Cursor.NONE);
        }
    }

    private boolean wantsOnlyUnfinished() {
        return states.stream().allMatch(state -> state.unfinished);
    }

    private void ask(GroupView home, TransactionPage.Cursor after) {
        TransactionPage.Query query = wantsOnlyUnfinished()
                ? TransactionPage.Query.unfinished(home.groupId(), after, Integer.MAX_VALUE)
                : TransactionPage.Query.all(home.groupId(), after);
        response.ask(
                () -> client.node().admin().transactions(client.gateway().caller(), home.shard(), query),
                page -> take(home, page),
                () -> end(KafkaError.COORDINATOR_LOAD_IN_PROGRESS));
    }

    /** Adds a page's rows. They are charged before the pattern is matched, since matching may take many tasks. */
    private void take(GroupView home, TransactionPage page) {
        ArrayDeque<String> untried = new ArrayDeque<>();
        for (TransactionPage.Row row : page.rows()) {
            if (passes(row)
                    && listed.put(row.name(), new Listed(row.writer().producerId(), ShownTransactionState.of(row)))
                            == null) {
                response.keep(bytesOf(row.name()));
                untried.add(row.name());
            }
        }
        TransactionPage.Cursor next = page.next();
        unfinishedLeft = page.unfinishedLeft(unfinishedLeft);
        boolean last = wantsOnlyUnfinished() ? unfinishedLeft == 0 : page.isLast();
        match(untried, last ? () -> end(KafkaError.NONE) : () -> ask(home, next));
    }

    /** As in Kafka, an id without a transaction passes any duration. */
    private boolean passes(TransactionPage.Row row) {
        ShownTransactionState state = ShownTransactionState.of(row);
        return states.contains(state)
                && (producerIds.isEmpty() || producerIds.contains(row.writer().producerId()))
                && (row.ageMs() > olderThanMs || state == ShownTransactionState.EMPTY);
    }

    private void match(ArrayDeque<String> untried, Runnable then) {
        int steps = 0;
        while (pattern != null && !untried.isEmpty()) {
            if (steps >= MAX_STEPS) {
                response.later(() -> match(untried, then));
                return;
            }
            String name = untried.remove();
            steps += pattern.stepCount(name);
            if (!pattern.matches(name)) {
                listed.remove(name);
                response.release(bytesOf(name));
            }
        }
        then.run();
    }

    private static int bytesOf(String name) {
        return ROW_BYTES + 2 * name.length();
    }

    private void end(KafkaError error) {
        if (error != KafkaError.NONE) {
            listed.clear();
        }
        response.complete(out -> out.put("errorCode", error)
                .strings("unknownStateFilters", unknownStates)
                .list(
                        "transactionStates",
                        listed.entrySet(),
                        each -> out.put("transactionalId", each.getKey())
                                .put("producerId", each.getValue().producerId)
                                .put("transactionState", each.getValue().state.kafkaName)));
    }
}
