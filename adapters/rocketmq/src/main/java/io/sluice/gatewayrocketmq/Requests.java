package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.JsonBody;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.SendRequest;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of one client that has logged in to their handlers, and responds with the outcomes. Handlers
 * throw {@link Declined}, or fail their futures with it or with a {@link Refusal}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class Requests {
    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);

    /** Of one connection: pulls, and as many other requests. A consumer has a pull for each of its partitions. */
    private static final int MAX_OPEN_REQUESTS = 16_384;

    /** So many pulls need no room in the heap account, and as many other requests. */
    private static final int FREE_REQUESTS = 16;

    private static final int REQUEST_HEAP_BYTES = 600;

    /** A parsed body takes about so many times its size. */
    private static final int PARSED_GROWTH = 4;

    private final RocketLink link;
    private final Topics topics;
    private final Groups groups;
    private final Offsets offsets;
    private final Pulls pulls;
    private final Transactions transactions;
    private final Sends sends;
    private final SendBacks sendBacks;
    private final QueueCounts counts;
    private final Lookups lookups;

    private @Nullable Promise<Void> stored;
    private int pullCount;
    private int otherCount;
    private int storingCount;
    private boolean groupsEnded;

    Requests(RocketLink link, Topics topics) {
        MessageCodec codec = MessageCodec.at(link.address());
        this.link = link;
        this.topics = topics;
        this.groups = new Groups(link, topics);
        this.offsets = new Offsets(link, topics, groups);
        this.pulls = new Pulls(link, topics, groups, offsets, codec);
        this.transactions = new Transactions(link, topics, codec);
        this.counts = new QueueCounts(link, topics, groups.settings);
        this.sends = new Sends(link, topics, groups, transactions, counts, codec);
        this.lookups = new Lookups(link, topics, codec);
        this.sendBacks = new SendBacks(link, topics, sends);
    }

    static boolean returnsMessages(Command request) {
        return isPull(request)
                || request.code() == RequestCode.QUERY_MESSAGE
                || request.code() == RequestCode.VIEW_MESSAGE_BY_ID;
    }

    private static boolean isPull(Command request) {
        return request.code() == RequestCode.PULL_MESSAGE || request.code() == RequestCode.LITE_PULL_MESSAGE;
    }

    private static boolean isSend(Command request) {
        return request.code() == RequestCode.SEND_MESSAGE
                || request.code() == RequestCode.SEND_MESSAGE_V2
                || request.code() == RequestCode.SEND_BATCH_MESSAGE;
    }

    /** @param isSigned whether the key of the login has signed it */
    void serve(Command request, boolean isSigned) {
        Command head = request.head();
        boolean stores = isSend(head)
                || head.code() == RequestCode.END_TRANSACTION
                || head.code() == RequestCode.CONSUMER_SEND_MSG_BACK;
        if (groupsEnded && !stores && head.code() != RequestCode.RECALL_MESSAGE) {
            return;
        }
        long bytes = heapBytes(request);
        Future<Response> response = Future.succeededFuture().compose(OneShot.of(begun -> {
            admit(head, isSigned, bytes);
            return handle(request);
        }));
        if (response.isComplete()) {
            respond(head, response);
            return;
        }
        // The client repeats a refused pull, but not every other request. So further ones wait in its socket.
        boolean pauses = !isPull(head) && refusal(otherCount, bytes) != null;
        if (pauses) {
            link.input.pause(true);
        }
        HeapCharge heap = link.core.heap().part(bytes);
        countOpen(head, 1);
        storingCount += stores ? 1 : 0;
        response.onComplete(outcome -> {
            heap.close();
            countOpen(head, -1);
            respond(head, outcome);
            if (pauses) {
                link.input.pause(false);
            }
            if (stores && --storingCount == 0 && stored != null) {
                Promise<Void> waiting = stored;
                stored = null;
                waiting.complete();
            }
        });
    }

    /** A send charges its messages itself. A pull keeps its header only while it waits for its topic. */
    private long heapBytes(Command request) {
        if (isSend(request)) {
            return REQUEST_HEAP_BYTES;
        }
        boolean keepsHeader = !isPull(request) || topics.isBeingCreated(request.text("topic", ""));
        return REQUEST_HEAP_BYTES
                + (long) PARSED_GROWTH * request.body().length
                + (keepsHeader ? request.headerHeapBytes() : 0);
    }

    private void countOpen(Command request, int change) {
        if (isPull(request)) {
            pullCount += change;
        } else {
            otherCount += change;
        }
    }

    private void admit(Command request, boolean isSigned, long bytes) {
        if (!isSigned) {
            throw Declined.of(
                    ErrorCode.FORBIDDEN,
                    "the signature is wrong, or is not from the API key that opened"
                            + " the connection: give each API key its own instanceName");
        }
        String refusal = isPull(request) ? refusal(pullCount, bytes) : null;
        if (refusal != null) {
            throw Declined.of(ErrorCode.THROTTLED, refusal);
        }
    }

    /** Returns why no further request of one kind has room, or null. */
    private @Nullable String refusal(int openCount, long bytes) {
        if (openCount >= MAX_OPEN_REQUESTS) {
            return "the connection has " + MAX_OPEN_REQUESTS
                    + " open pulls: give further consumers another instanceName";
        }
        return openCount < FREE_REQUESTS ? null : link.core.heap().refusal(bytes);
    }

    private Future<Response> handle(Command request) {
        return switch (request.code()) {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE ->
                sends.send(new SendRequest(request));
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE ->
                topics.afterCreation(request.text("topic")).compose(OneShot.of(done -> pull(request)));
            case RequestCode.UPDATE_CONSUMER_OFFSET -> offsets.update(request);
            case RequestCode.CONSUMER_SEND_MSG_BACK -> sendBacks.sendBack(request);
            case RequestCode.END_TRANSACTION -> transactions.end(request);
            case RequestCode.RECALL_MESSAGE -> sends.recall(request);
            case RequestCode.GET_MIN_OFFSET,
                    RequestCode.GET_MAX_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_EARLIEST_MSG_STORETIME ->
                topics.afterCreation(request.text("topic")).compose(done -> offsets.search(request));
            default -> handleOperation(request);
        };
    }

    private Future<Response> pull(Command request) {
        Future<Response> response = pulls.pull(request);
        if (!response.failed()) {
            groups.settings.checkPull(request);
        }
        return response;
    }

    /** Serves the requests that nothing below charges to the tenant's rate of operations. */
    private Future<Response> handleOperation(Command request) {
        // A consumer that is refused these requests loses its partitions. So the connection is only slowed down.
        if (link.loop.node.admin().admitList(link.gateway.caller()) instanceof Verdict.Refused over) {
            link.input.pause(true);
            link.gateway.after(
                    Math.max(1, Math.min(over.retryAfterMs(), Groups.LOCK_WAIT_MS)), () -> link.input.pause(false));
        }
        return switch (request.code()) {
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> topics.route(request.text("topic"));
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> counts.createTopic(request);
            case RequestCode.VIEW_MESSAGE_BY_ID -> lookups.view(request);
            case RequestCode.QUERY_MESSAGE -> lookups.query(request);
            case RequestCode.HEART_BEAT -> heartbeat(request.json());
            case RequestCode.UNREGISTER_CLIENT -> unregister(request);
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP -> groups.members(request.text("consumerGroup"));
            case RequestCode.QUERY_CONSUMER_OFFSET -> offsets.query(request);
            case RequestCode.LOCK_BATCH_MQ -> groups.lock(request.json());
            case RequestCode.UNLOCK_BATCH_MQ -> groups.unlock(request.json());
            case RequestCode.CHECK_CLIENT_CONFIG ->
                Future.succeededFuture(MessageFilter.of(request.json().object("subscriptionData")))
                        .map(Response.OK);
            default ->
                throw new Declined(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "Sluice does not serve request " + request.code()
                                + ": use its admin API for administration, and neither POP nor replies");
        };
    }

    private Future<Response> heartbeat(JsonBody body) {
        transactions.heartbeat(body.objects("producerDataSet").stream()
                .map(each -> each.text("groupName"))
                .toList());
        return groups.heartbeat(body);
    }

    private Future<Response> unregister(Command request) {
        transactions.unregister(request.text("producerGroup", ""));
        String group = request.text("consumerGroup", "");
        return group.isEmpty()
                ? Future.succeededFuture(Response.OK)
                : groups.unregister(group, request.text("clientID"));
    }

    private void respond(Command request, AsyncResult<Response> outcome) {
        if (outcome.succeeded()) {
            link.respond(request, outcome.result());
            return;
        }
        Declined declined = declined(request, outcome.cause());
        if (link.gateway.hasEnded()) {
            return;
        }
        boolean passes = declined.code == ResponseCode.SYSTEM_BUSY
                || declined.code == ResponseCode.SERVICE_NOT_AVAILABLE
                || declined.code == ResponseCode.SUBSCRIPTION_NOT_LATEST;
        // Clients show their application only the refusals of sends.
        if (request.isOneWay()
                || request.code() == RequestCode.GET_ROUTEINFO_BY_TOPIC
                || request.code() == RequestCode.CONSUMER_SEND_MSG_BACK
                || request.code() == RequestCode.QUERY_MESSAGE
                || (!passes && !isSend(request))) {
            link.report(declined.remark);
        }
        if (request.code() == RequestCode.QUERY_CONSUMER_OFFSET) {
            // Java 4 takes any error for "no offset", and would skip to the end of the partition.
            link.closeWhenStored();
        } else {
            link.respond(request, Response.of(declined.code, declined.remark));
        }
    }

    private static Declined declined(Command request, Throwable cause) {
        if (cause instanceof Declined declined) {
            return declined;
        } else if (cause instanceof Refusal refusal) {
            return Declined.of(refusal.code, refusal.reason);
        }
        LOG.error("request {} of a RocketMQ client could not be served", request.code(), cause);
        return Declined.of(ErrorCode.INTERNAL, "the node failed to serve the request: see its log");
    }

    /** Returns whether a request that stores or commits a message is open. */
    boolean isStoring() {
        return storingCount > 0;
    }

    /** Completes when {@link #isStoring} is false. */
    Future<Void> stored() {
        if (!isStoring()) {
            return Future.succeededFuture();
        }
        stored = stored == null ? Promise.promise() : stored;
        return stored.future();
    }

    void clientLeft() {
        sends.clientLeft();
    }

    /** See {@link Sends#pauseInput}. */
    void publisherFull(boolean full) {
        sends.pauseInput(full);
    }

    /**
     * Ends the client's memberships. Later requests are dropped unless they store or decide a message, since a late
     * commit of an offset would rewind the next member.
     */
    void endGroups(boolean leaves) {
        groupsEnded = true;
        groups.end(leaves);
    }
}
