package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.TopicPattern;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.TextHeap;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells one pattern consumer which topics of a namespace match, and then which come and go. A <em>scan</em> compares
 * the queues that the client was told of with the present ones. <em>Confined to:</em> the connection's event loop.
 */
final class TopicWatch {
    private static final int HEAP_BYTES = 600;

    /** A name in a list or a set, without its characters. */
    private static final int NAME_BYTES = 100;

    /** The work of comparing one queue, in the steps of a {@link TopicPattern}. */
    private static final int QUEUE_STEPS = 50;

    /** A client subscribes to a new topic at once, and gives that up after 30 s. */
    private static final int AWAIT_SUBSCRIBE_MS = 30_000;

    /** The cluster's time at which the watch began. */
    final long sinceMs;

    private final PulsarLink link;
    private final Topics topics;
    private final Request request;
    private final HeapCharge heap;
    private final Promise<Reply> opened = Promise.promise();

    /** The new topics and partitions to which the client has not subscribed yet. */
    private final Set<String> awaited = new HashSet<>(2);

    private Map<String, QueueView> told = Map.of();
    private @Nullable Scan scan;
    private boolean ended;

    /** A WATCH_TOPIC_LIST. The pattern is for names without their scheme. */
    record Request(long requestId, long watcherId, String namespace, TopicPattern pattern) {
        long heapBytes() {
            return pattern.heapBytes() + HEAP_BYTES + TextHeap.bytes(namespace);
        }
    }

    private record Scan(Map<String, QueueView> queues, Iterator<String> left, List<String> added, List<String> gone) {}

    TopicWatch(PulsarLink link, Topics topics, Request request) {
        this.link = link;
        this.topics = topics;
        this.request = request;
        this.heap = link.core.heap().part(request.heapBytes());
        this.sinceMs = link.loop.node.nowMs().getAsLong();
    }

    long tenantId() {
        return link.principal().tenantId();
    }

    /** Completes after the first scan. */
    Future<Reply> opened() {
        return opened.future();
    }

    /** Returns whether the client knows the present queues. The directory replaces its map at each change. */
    @SuppressWarnings("ReferenceEquality")
    boolean isCurrent() {
        return ended || scan == null && opened.future().isComplete() && topics.queuesOf(request.namespace) == told;
    }

    /** Continues the scan for about so many steps of a {@link TopicPattern}, and returns how many it took. */
    int scan(int maxSteps) {
        if (scan == null) {
            Map<String, QueueView> now = topics.queuesOf(request.namespace);
            Stream<String> deleted = told.keySet().stream().filter(queue -> !now.containsKey(queue));
            Iterator<String> all = Stream.concat(now.keySet().stream(), deleted).iterator();
            scan = new Scan(now, all, new ArrayList<>(), new ArrayList<>());
        }
        Scan running = scan;
        int steps = QUEUE_STEPS;
        while (steps < maxSteps && running.left.hasNext()) {
            steps += QUEUE_STEPS + compare(running.left.next(), running);
        }
        if (!running.left.hasNext()) {
            scan = null;
            told = running.queues;
            announce(running.added, running.gone);
        }
        return steps;
    }

    /** Returns the steps that the pattern took. */
    private int compare(String queue, Scan running) {
        QueueView before = told.get(queue);
        QueueView now = running.queues.get(queue);
        if (before != null && now != null && Topics.listsAlike(before, now)) {
            return 0;
        }
        List<TopicName> former = topics.partitionsOf(request.namespace, queue, before);
        List<TopicName> present = topics.partitionsOf(request.namespace, queue, now);
        List<String> gone = matching(former);
        List<String> added = matching(present);
        Set<String> both = new HashSet<>(gone);
        both.retainAll(new HashSet<>(added));
        for (String name : added) {
            if (!both.contains(name)) {
                running.added.add(name);
                heap.add(bytesOf(name));
            }
        }
        gone.stream().filter(name -> !both.contains(name)).forEach(running.gone::add);
        return stepsOf(former) + stepsOf(present);
    }

    private List<String> matching(List<TopicName> partitions) {
        return !partitions.isEmpty()
                        && request.pattern.matches(partitions.getFirst().withoutScheme())
                ? partitions.stream().map(TopicName::toString).toList()
                : List.of();
    }

    private int stepsOf(List<TopicName> partitions) {
        return partitions.isEmpty()
                ? 0
                : request.pattern.stepCount(partitions.getFirst().withoutScheme()) + QUEUE_STEPS * partitions.size();
    }

    private static long bytesOf(String name) {
        return (long) NAME_BYTES + TextHeap.bytes(name);
    }

    private void announce(List<String> added, List<String> gone) {
        added.forEach(name -> heap.add(-bytesOf(name)));
        if (!opened.future().isComplete()) {
            Reply reply = Reply.watching(request.requestId, request.watcherId, added);
            if (link.reads(reply.fields().sizeBytes())) {
                opened.complete(reply);
            } else {
                opened.fail(Lookups.tooManyTopics());
            }
            return;
        }
        Reply update = Reply.topicsChanged(request.watcherId, added, gone);
        if (!link.reads(update.fields().sizeBytes())) {
            link.report("a pattern consumer was not told of its new topics: " + Lookups.tooManyTopics().reason);
        } else if (!added.isEmpty() || !gone.isEmpty()) {
            link.send(update);
            await(added);
        }
    }

    private void await(List<String> added) {
        List<String> names = added.stream().filter(awaited::add).toList();
        long bytes = names.stream().mapToLong(TopicWatch::bytesOf).sum();
        if (bytes > 0) {
            heap.add(bytes);
            link.gateway.after(AWAIT_SUBSCRIBE_MS, () -> {
                names.forEach(awaited::remove);
                heap.add(-bytes);
            });
        }
    }

    /** Returns whether the client was just told of this topic or partition, and has not subscribed to it yet. */
    boolean awaits(String topic) {
        return awaited.contains(topic);
    }

    void subscribed(String topic) {
        awaited.remove(topic);
    }

    void end() {
        ended = true;
        scan = null;
        told = Map.of();
        heap.close();
        opened.tryFail(new Declined(ServerError.SERVICE_NOT_READY, "the watcher was closed while it was opened"));
    }
}
