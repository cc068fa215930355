package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.session.TopicPattern;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Opens and closes the topic watchers of one connection. <em>Confined to:</em> the connection's event loop. */
final class TopicWatches {
    /** Each SUBSCRIBE of a pattern consumer asks all watchers of its connection. */
    static final int MAX_WATCHERS = 1_000;

    private static final int WATCHER_ID = 2;
    private static final int NAMESPACE = 3;
    private static final int PATTERN = 4;

    private final PulsarLink link;
    private final Topics topics;
    private final Map<Long, TopicWatch> open = new HashMap<>(2);

    TopicWatches(PulsarLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
    }

    /** Serves WATCH_TOPIC_LIST. After a refusal, a client only logs it and polls, so it also leaves an event. */
    Future<Reply> watch(long requestId, Fields request) {
        long id = request.number(WATCHER_ID);
        String namespace = TopicName.namespace(request.text(NAMESPACE));
        String pattern = request.text(PATTERN);
        return link.gateway
                .requests
                .administer(() -> Future.succeededFuture(link.loop.node.admin().admitList(link.gateway.caller())))
                .compose(admitted -> begin(new TopicWatch.Request(requestId, id, namespace, compile(pattern))))
                .onFailure(cause -> {
                    if (cause instanceof Declined declined && declined.error != ServerError.SERVICE_NOT_READY) {
                        link.report("a pattern consumer may find new topics only by polling: " + declined.reason);
                    }
                });
    }

    private TopicPattern compile(String text) {
        try {
            TopicPattern pattern = TopicPattern.compile(TopicName.patternWithoutScheme(text));
            link.worked((int) pattern.heapBytes());
            return pattern;
        } catch (IllegalArgumentException invalid) {
            throw Declined.notAllowed(String.valueOf(invalid.getMessage()));
        }
    }

    private Future<Reply> begin(TopicWatch.Request request) {
        close(request.watcherId());
        String refusal = link.core.heap().refusal(request.heapBytes());
        if (link.gateway.hasEnded()) {
            throw new Declined(ServerError.SERVICE_NOT_READY, "the connection has ended");
        } else if (refusal != null) {
            throw new Declined(ServerError.TOO_MANY_REQUESTS, refusal);
        } else if (open.size() >= MAX_WATCHERS) {
            throw Declined.notAllowed("the client has " + MAX_WATCHERS + " pattern consumers: use another client");
        }
        TopicWatch watch = new TopicWatch(link, topics, request);
        open.put(request.watcherId(), watch);
        link.loop.scans.add(watch);
        return watch.opened().onFailure(cause -> {
            if (watch.equals(open.get(request.watcherId()))) {
                close(request.watcherId());
            }
        });
    }

    /** Serves WATCH_TOPIC_LIST_CLOSE. */
    void close(Fields request) {
        close(request.number(WATCHER_ID));
    }

    private void close(long id) {
        TopicWatch watch = open.remove(id);
        if (watch != null) {
            link.loop.scans.remove(watch);
            watch.end();
        }
    }

    /**
     * Passes a SUBSCRIBE on. If it follows a watcher's notice of a new topic, a new subscription begins where the
     * watcher began. So it gets the messages that were sent while the notice was on its way. Only pattern consumers
     * subscribe without the wish to create their topic.
     */
    Future<Void> subscribe(SubscribeRequest request, Function<SubscribeRequest, Future<Void>> subscribe) {
        for (TopicWatch watch : request.creates() ? List.<TopicWatch>of() : open.values()) {
            if (watch.awaits(request.topic())) {
                return subscribe
                        .apply(request.startingBy(watch.sinceMs))
                        .onSuccess(done -> watch.subscribed(request.topic()));
            }
        }
        return subscribe.apply(request);
    }

    void end() {
        List.copyOf(open.keySet()).forEach(this::close);
    }
}
