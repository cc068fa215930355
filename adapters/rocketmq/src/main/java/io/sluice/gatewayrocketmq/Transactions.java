package io.sluice.gatewayrocketmq;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.DeferredPage;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Ends the half messages of one connection's producers, and asks them about the overdue ones. END_TRANSACTION
 * has no response, so a decision may be lost, and only such a check recovers it.
 *
 * <p>A heartbeat does not say which producers are transactional. So each producer group is checked at each heartbeat,
 * and more often after it had a half message. <em>Confined to:</em> the connection's event loop.
 */
final class Transactions {
    private static final int CHECK_EVERY_MS = 2_000;

    /** How long the frequent checks go on after the last half message. */
    private static final int ACTIVE_MS = 120_000;

    private static final int CHECKS_AT_ONCE = 32;
    private static final int MAX_PRODUCER_GROUPS = 1_000;
    private static final int GROUP_HEAP_BYTES = 1_000;

    /** The producer that each Java client has for its own messages. */
    private static final String INNER_PRODUCER = "CLIENT_INNER_PRODUCER";

    /** The values of {@code commitOrRollback}. */
    private static final int COMMIT = 8;

    private static final int ROLL_BACK = 12;

    private final RocketLink link;
    private final Topics topics;
    private final MessageCodec codec;
    private final Map<String, Owner> owners = new HashMap<>(2);

    /** The owners whose checks are due. The first one's is under way, since a connection may have one at a time. */
    private final ArrayDeque<Owner> due = new ArrayDeque<>(2);

    private String lastQueue = "";

    /** One producer group. */
    private final class Owner {
        final String name;
        final HeapCharge heap = link.core.heap().part(GROUP_HEAP_BYTES);
        long activeUntilMs = Long.MIN_VALUE;
        boolean checking;

        Owner(String name) {
            this.name = name;
        }

        void plan(int delayMs) {
            if (!checking) {
                checking = true;
                link.gateway.after(delayMs, this::lineUp);
            }
        }

        private boolean isCurrent() {
            return equals(owners.get(name)) && !link.gateway.hasEnded();
        }

        private void lineUp() {
            if (isCurrent()) {
                due.add(this);
                if (due.size() == 1) {
                    check();
                }
            }
        }

        /** Takes no messages while the client does not read, since each check counts towards their parking. */
        private void check() {
            Future<List<DeferredPage.Item>> overdue = isCurrent() && link.wire.writable()
                    ? link.gateway.requests.askOnce(session -> session.checkPrepared(topics.home, name, CHECKS_AT_ONCE))
                    : Future.succeededFuture(List.of());
            overdue.onComplete(outcome -> {
                link.gateway.after(0, Transactions.this::checkNext);
                checking = false;
                List<DeferredPage.Item> items = outcome.succeeded() ? outcome.result() : List.of();
                if (!items.isEmpty()) {
                    activeUntilMs = link.loop.nowMs() + ACTIVE_MS;
                }
                if (link.loop.nowMs() < activeUntilMs
                        || (outcome.cause() instanceof Refusal refusal && refusal.code.retryable())) {
                    plan(items.size() == CHECKS_AT_ONCE ? 0 : CHECK_EVERY_MS);
                }
                items.forEach(Transactions.this::ask);
            });
        }
    }

    Transactions(RocketLink link, Topics topics, MessageCodec codec) {
        this.link = link;
        this.topics = topics;
        this.codec = codec;
    }

    /** Returns the id of the deferral that a client knows by this position. */
    static String idOf(long position) {
        return HexFormat.of().toHexDigits(position);
    }

    void heartbeat(List<String> producerGroups) {
        Set<String> named = new HashSet<>(producerGroups);
        owners.keySet().stream().filter(name -> !named.contains(name)).toList().forEach(this::unregister);
        if (topics.permissions().mayPublishIn(topics.home)) {
            named.stream().map(this::owner).flatMap(Optional::stream).forEach(owner -> owner.plan(0));
        }
    }

    /** A producer of this connection sends a half message. */
    void prepared(String producerGroup) {
        owner(producerGroup).ifPresent(owner -> {
            owner.activeUntilMs = link.loop.nowMs() + ACTIVE_MS;
            owner.plan(CHECK_EVERY_MS);
        });
    }

    void unregister(String producerGroup) {
        Owner owner = owners.remove(producerGroup);
        if (owner != null) {
            owner.heap.close();
            due.removeIf(each -> each.equals(owner) && !each.equals(due.peek()));
        }
    }

    private void checkNext() {
        due.remove();
        if (!due.isEmpty()) {
            due.element().check();
        }
    }

    private Optional<Owner> owner(String name) {
        if (!owners.containsKey(name) && !name.equals(INNER_PRODUCER) && Deferral.nameProblem("owner", name) == null) {
            if (owners.isEmpty()
                    || (owners.size() < MAX_PRODUCER_GROUPS && link.core.heap().refusal(GROUP_HEAP_BYTES) == null)) {
                owners.put(name, new Owner(name));
            } else {
                link.report(
                        "a producer group gets no checks, since its connection has too many: use another instanceName");
            }
        }
        return Optional.ofNullable(owners.get(name));
    }

    /** Sends CHECK_TRANSACTION_STATE. Leaves out a message of Sluice's own clients, which has no position. */
    private void ask(DeferredPage.Item item) {
        Deferral deferral = item.deferral();
        Topic topic = topics.streamOf(item.queue());
        Reservation room = topic != null && deferral.id().matches("[0-7][0-9a-f]{15}")
                ? Reservation.forOutput(link.wire, PlainBodies.decompressedBytes(item.content(), 0), null)
                : null;
        if (topic == null || room == null) {
            return;
        }
        long position = HexFormat.fromHexDigitsToLong(deferral.id());
        RocketMessage message =
                StoredForm.read(item.content(), /* at= */ 0, item.storedMs(), () -> codec.id(position), room);
        message.properties().put(MessageProperties.PRODUCER_GROUP, deferral.owner());
        message.properties().put(MessageProperties.HALF_MESSAGE, "true");
        message.properties().put(MessageProperties.CHECK_COUNT, Integer.toString(Math.max(1, item.checkCount())));
        ByteBuf body = Unpooled.buffer();
        codec.write(
                message,
                new MessageCodec.Place(
                        topic.name(), Math.max(0, deferral.partition()), /* offset= */ 0, position, item.storedMs()),
                body);
        String key = message.property(MessageProperties.UNIQUE_KEY);
        link.tell(
                RequestCode.CHECK_TRANSACTION_STATE,
                Map.of(
                        "topic", topic.name(),
                        "bname", Topics.BROKER,
                        "commitLogOffset", Long.toString(position),
                        "tranStateTableOffset", Long.toString(topic.id()),
                        "msgId", key,
                        "transactionId", key,
                        "offsetMsgId", codec.id(position)),
                ByteBufUtil.getBytes(body));
        room.sent();
    }

    /** Serves END_TRANSACTION, or throws {@link Declined}. An undecided message is checked later. */
    Future<Response> end(Command request) {
        int wish = request.integer("commitOrRollback", 0);
        if (wish != COMMIT && wish != ROLL_BACK) {
            return Future.succeededFuture(Response.OK);
        }
        String named = request.text("topic", "");
        String queue = topics.queueWithId(
                request.number("tranStateTableOffset"), named.isEmpty() ? lastQueue : Topics.queueOf(named));
        if (queue == null) {
            throw Declined.of(
                    ErrorCode.NOT_FOUND,
                    "a transaction has ended after its topic was deleted:"
                            + " undelete the queue, or send the message again");
        }
        lastQueue = queue;
        String id = idOf(request.number("commitLogOffset"));
        Decision decision = wish == COMMIT ? Decision.COMMIT : Decision.ROLL_BACK;
        return link.gateway
                .requests
                .ask(session -> session.decide(topics.home + "/" + queue, id, decision))
                .map(outcome -> {
                    if (outcome == (wish == COMMIT ? DeferralOutcome.ROLLED_BACK : DeferralOutcome.COMMITTED)) {
                        throw new Declined(
                                ResponseCode.ILLEGAL_OPERATION,
                                "a transaction was both committed and rolled back, and the first decision applies:"
                                        + " let checkLocalTransaction return UNKNOW while a transaction runs");
                    }
                    return Response.OK;
                });
    }
}
