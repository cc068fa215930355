package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The waiting pull receives that have the same selector, or none, in the order of their arrival. Each
 * {@link SelectorGroup} has one such list, and {@link Pulls} has two for the requests without a selector.
 */
final class WaitingPulls {
    private static final Comparator<PullRequest> BY_END = Comparator.comparingLong(PullRequest::untilMs)
            .thenComparingLong(request -> request.client().origin())
            .thenComparingLong(request -> request.client().sender());

    private final Map<ClientKey, PullRequest> byClient = new LinkedHashMap<>();
    private final TreeSet<PullRequest> byEnd = new TreeSet<>(BY_END);

    void add(PullRequest request) {
        byClient.put(request.client(), request);
        byEnd.add(request);
    }

    void remove(ClientKey client) {
        PullRequest request = byClient.remove(client);
        if (request != null) {
            byEnd.remove(request);
        }
    }

    void removeIf(Predicate<ClientKey> lost) {
        byClient.keySet().removeIf(lost);
        byEnd.removeIf(request -> lost.test(request.client()));
    }

    /** Removes the requests whose wait ended by that time, and passes the client of each to the callback. */
    void expire(long byMs, Consumer<ClientKey> ended) {
        while (!isEmpty() && byEnd.first().untilMs() <= byMs) {
            ClientKey client = byEnd.first().client();
            remove(client);
            ended.accept(client);
        }
    }

    /** Removes all requests, and passes the client of each to the callback. */
    void clear(Consumer<ClientKey> ended) {
        byClient.keySet().forEach(ended);
        byClient.clear();
        byEnd.clear();
    }

    /** Moves the request to the end of the other list, if it is in this one. */
    void moveTo(WaitingPulls other, ClientKey client) {
        PullRequest request = byClient.get(client);
        if (request != null) {
            remove(client);
            other.add(request);
        }
    }

    /** Returns the clients of the node's requests from that boot on, in the order of their arrival. */
    Stream<ClientKey> ofNode(int node, int firstBoot) {
        return byClient.keySet().stream()
                .filter(client ->
                        client.isOfGateway(node, Integer.MAX_VALUE) && !client.isOfGateway(node, firstBoot - 1));
    }

    boolean contains(ClientKey client) {
        return byClient.containsKey(client);
    }

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    int size() {
        return byClient.size();
    }

    /** Returns the request that arrived first. At least one must wait. */
    PullRequest first() {
        return byClient.values().iterator().next();
    }

    /** Returns the earliest end of a wait plus the grace, or {@link Run#NEVER} if no request waits. */
    long dueMs(long graceMs) {
        return isEmpty() ? Run.NEVER : byEnd.first().untilMs() + graceMs;
    }

    void verify() {
        Check.same(byClient.size(), byEnd.size(), "pull receives that wait");
        Check.that(byEnd.containsAll(byClient.values()), "a pull receive waits without an end");
    }

    void write(StateWriter out) {
        out.varint(size());
        byClient.values().forEach(request -> request.write(out));
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            add(PullRequest.read(in));
        }
    }
}
