package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.gatewaymqtt.wire.PacketRefused;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.SessionEntries;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Adds and removes the filters of a session. Its futures never complete if the connection ends.
 *
 * <p>The {@link SessionStream} serves most filters. Any other has a subscription of its own: it enters the stored state
 * as that is made, and leaves together with it.
 */
final class SessionFilters {
    private static final int MAX_IN_PACKET = 20_000;

    /** So many filters of a packet are under way at a time. */
    private static final int SLICE = 500;

    /** Without a stream, the rest of a session state is for QoS 2. */
    private static final int FEW_STATE_BYTES = 28_000;

    private static final int ENTRY_BYTES = 30;

    private final SessionContext context;
    private final FilterTable table;
    private final RemovedFilters removed;
    private final OutboundMessages outbound;
    private final SessionStream stream;

    /** Why the SUBSCRIBE that is being served had a filter refused. */
    private String refusal = "";

    SessionFilters(SessionContext context, OutboundMessages outbound, FilterTable table, RemovedFilters removed) {
        this.removed = removed;
        this.outbound = outbound;
        this.context = context;
        this.table = table;
        this.stream = new SessionStream(context, outbound);
    }

    static void checkCount(int count) {
        PacketRefused.unless(
                count > 0 && count <= MAX_IN_PACKET, "a packet must have 1 to " + MAX_IN_PACKET + " filters");
    }

    static void check(MqttSubscribeMessage packet, boolean v5) {
        checkCount(packet.payload().topicSubscriptions().size());
        PacketRefused.unless(identifier(packet, 1) > 0, "a Subscription Identifier must not be 0");
        for (MqttTopicSubscription each : packet.payload().topicSubscriptions()) {
            PacketRefused.unless(
                    v5 || each.option().equals(MqttSubscriptionOption.onlyFromQos(each.qualityOfService())),
                    "subscription options need MQTT 5");
            PacketRefused.unless(
                    !each.option().isNoLocal() || !SessionFilter.isShared(each.topicFilter()),
                    "a shared subscription cannot have No Local");
        }
    }

    private static long identifier(MqttSubscribeMessage packet, long absent) {
        return PacketProperties.number(
                packet.idAndPropertiesVariableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, absent);
    }

    Future<?> restore(StoredMqttSession stored) {
        stream.restore(stored);
        removed.restore(stored);
        List<SessionFilter> lost = new ArrayList<>();
        List<SessionFilter> kept = new ArrayList<>();
        stored.readFilters(
                (text, options) -> {
                    SessionFilter filter = new SessionFilter(context, text);
                    filter.options = Math.max(0, options);
                    filter.resumed = true;
                    table.add(filter);
                    (filter.problem() == null && context.access().maySubscribe(filter) ? kept : lost).add(filter);
                },
                none -> {});
        lost.forEach(filter -> context.link()
                .report(
                        ReasonCode.NOT_AUTHORIZED,
                        "a session lost a filter",
                        context.access().denial("subscribe to", filter.text)));
        return inSlices(lost, this::remove)
                .compose(done -> inSlices(kept, this::resume))
                .compose(done -> removed.isEmpty() ? Future.succeededFuture() : codeOf(stream.open()));
    }

    private static <T> Future<?> inSlices(List<T> all, Function<T, Future<?>> step) {
        Future<?> done = Future.succeededFuture();
        for (int from = 0; from < all.size(); from += SLICE) {
            List<T> slice = all.subList(from, Math.min(all.size(), from + SLICE));
            done = done.compose(before -> Future.all(slice.stream().map(step).toList()));
        }
        return done;
    }

    /** Drops a filter whose work queue is gone. Any other refusal must not cost the session its messages. */
    private Future<Void> resume(SessionFilter filter) {
        return open(filter, false).compose(code -> {
            if (code == ReasonCode.SUCCESS) {
                return Future.succeededFuture();
            }
            if (filter.isQueue() && code != ReasonCode.QUOTA_EXCEEDED) {
                return remove(filter);
            }
            context.link().fail(code == ReasonCode.BAD_FILTER ? ReasonCode.UNAVAILABLE : code, refusal);
            return Promise.<Void>promise().future();
        });
    }

    Future<?> subscribe(MqttSubscribeMessage packet) {
        refusal = "";
        List<MqttTopicSubscription> wanted = packet.payload().topicSubscriptions();
        Map<String, MqttSubscriptionOption> lastOptions = new LinkedHashMap<>();
        wanted.forEach(each -> lastOptions.put(each.topicFilter(), each.option()));
        Map<String, Integer> codes = new HashMap<>();
        List<SessionFilter> refusedFilters = new ArrayList<>();
        return inSlices(
                        List.copyOf(lastOptions.entrySet()),
                        each -> subscribe(each.getKey(), each.getValue(), identifier(packet, 0), refusedFilters)
                                .onSuccess(code -> codes.put(each.getKey(), code)))
                .compose(answered -> inSlices(refusedFilters, this::remove))
                .onSuccess(done -> context.writer()
                        .suback(
                                packet.variableHeader().messageId(),
                                wanted.stream()
                                        .mapToInt(each -> Objects.requireNonNull(codes.get(each.topicFilter())))
                                        .toArray(),
                                reportIgnored(packet, codes)));
    }

    /** Reports the granted filters' settings without effect. Returns the reason for a refusal, or else a warning. */
    private String reportIgnored(MqttSubscribeMessage packet, Map<String, Integer> codes) {
        MqttProperties properties = packet.idAndPropertiesVariableHeader().properties();
        String text = refusal;
        for (MqttTopicSubscription each : packet.payload().topicSubscriptions()) {
            SessionFilter filter = table.get(each.topicFilter());
            if (filter != null && Objects.requireNonNull(codes.get(filter.text)) < ReasonCode.UNSPECIFIED.wire()) {
                String warning = PacketSettings.ofFilter(context, filter, each.option(), properties)
                        .report(context.link());
                text = text.isEmpty() ? warning : text;
            }
        }
        return text;
    }

    private Future<Integer> subscribe(
            String text, MqttSubscriptionOption option, long identifier, List<SessionFilter> refusedFilters) {
        SessionFilter known = table.get(text);
        SessionFilter filter = known == null ? new SessionFilter(context, text) : known;
        ReasonCode admitted = known == null ? admit(filter) : ReasonCode.SUCCESS;
        if (admitted != ReasonCode.SUCCESS) {
            return Future.succeededFuture(reported(admitted, text));
        }
        long before = filter.options;
        filter.set(option, identifier);
        boolean retained = filter.isOwn()
                && switch (option.retainHandling()) {
                    case SEND_AT_SUBSCRIBE -> true;
                    case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> known == null;
                    case DONT_SEND_AT_SUBSCRIBE -> false;
                };
        boolean changed = known == null || before != filter.options;
        Future<ReasonCode> saved = stream.serves(filter)
                ? codeOf(stream.open().compose(opened -> save(filter, changed, retained)))
                : codeOf(save(filter, changed && context.isKept(), false));
        Future<ReasonCode> outcome = stream.serves(filter) || known != null && !retained
                ? saved
                : open(filter, retained).compose(code -> code == ReasonCode.SUCCESS ? saved : saved.map(code));
        return outcome.map(code -> {
            if (code != ReasonCode.SUCCESS && known == null) {
                refusedFilters.add(filter);
            } else if (saved.result() != ReasonCode.SUCCESS) {
                filter.options = before;
            }
            return code == ReasonCode.SUCCESS ? filter.qos() : reported(code, text);
        });
    }

    private int reported(ReasonCode code, String filter) {
        if (!context.writer().isV5()) {
            context.link().report(code, "a filter was refused", filter + ": " + refusal);
        }
        return code.wire();
    }

    private ReasonCode admit(SessionFilter filter) {
        String problem = filter.problem();
        if (problem == null && !stream.isKnown() && !filter.isQueue()) {
            problem = KeySyntax.MQTT.problem(filter.keys);
        }
        if (problem != null) {
            refusal = problem;
            return ReasonCode.BAD_FILTER;
        }
        if (!context.access().maySubscribe(filter)) {
            refusal = context.access().denial("subscribe to", filter.text);
            return ReasonCode.NOT_AUTHORIZED;
        }
        int maxBytes = stream.isKnown() || !context.isKept() ? SessionEntries.MAX_FILTER_BYTES : FEW_STATE_BYTES;
        String full = table.bytes(ENTRY_BYTES) + ENTRY_BYTES + ByteBufUtil.utf8Bytes(filter.text) > maxBytes
                ? "the filters of a session take at most " + maxBytes + " bytes: use wildcards, or a second session"
                : table.refusal(filter);
        if (full != null) {
            refusal = full;
            return ReasonCode.QUOTA_EXCEEDED;
        }
        table.add(filter);
        return ReasonCode.SUCCESS;
    }

    /** If the filter has a consumer, a second one without prefetch asks for the retained messages, and leaves. */
    private Future<ReasonCode> open(SessionFilter filter, boolean retained) {
        if (stream.serves(filter)) {
            return codeOf(stream.open());
        }
        if (filter.source != null) {
            return codeOf(context.gateway()
                    .subscribe(
                            filter.queue.toString(),
                            filter.spec(retained),
                            /* prefetchCount= */ 0,
                            /* prefetchBytes= */ 1)
                    .compose(second -> second.close(false)));
        }
        filter.source = new DeliverySource(filter);
        return codeOf(filter.source.open(context, filter.spec(retained), outbound));
    }

    private Future<ReasonCode> codeOf(Future<?> request) {
        Promise<ReasonCode> code = Promise.promise();
        request.onComplete(done -> code.complete(ReasonCode.SUCCESS), cause -> refused(cause, code));
        return code.future();
    }

    private void refused(Throwable cause, Promise<ReasonCode> opened) {
        ErrorCode error = cause instanceof Refusal known ? known.code : ErrorCode.INTERNAL;
        ReasonCode code = error == ErrorCode.ALREADY_EXISTS
                ? ReasonCode.QUOTA_EXCEEDED
                : ReasonCode.of(error, ReasonCode.BAD_FILTER);
        refusal = String.valueOf(cause.getMessage());
        if (code.isRefusal()) {
            opened.complete(code);
        } else {
            context.link().fail(code, refusal);
        }
    }

    Future<?> unsubscribe(int packetId, List<String> texts) {
        short[] codes = new short[texts.size()];
        Set<SessionFilter> ending = new LinkedHashSet<>();
        for (int i = 0; i < codes.length; i++) {
            SessionFilter filter = table.get(texts.get(i));
            if (filter == null || !ending.add(filter)) {
                codes[i] = (short) ReasonCode.NO_SUBSCRIPTION.wire();
            }
        }
        return inSlices(
                        List.copyOf(ending),
                        filter -> remove(filter, stream.serves(filter) ? removed.add(filter) : Map.of()))
                .onSuccess(done -> context.writer().unsuback(packetId, codes));
    }

    private Future<Void> remove(SessionFilter filter) {
        return remove(filter, Map.of());
    }

    /**
     * A filter of the stream may still have a subscription from format 3, so each gives its own one up.
     *
     * @param notes further entries, which are left out if the state may not grow
     */
    private Future<Void> remove(SessionFilter filter, Map<String, String> notes) {
        table.remove(filter);
        Map<String, String> removal = StoredMqttSession.filterRemoval(filter.text, filter.name());
        Future<?> closed = stream.serves(filter) && !table.hasOwn() && removed.isEmpty()
                ? stream.end()
                : filter.source == null ? Future.succeededFuture() : filter.source.close();
        Map<String, String> withNotes = new HashMap<>(notes);
        withNotes.putAll(removal);
        return closed.compose(done -> context.tryToChange(withNotes)
                .<Void>mapEmpty()
                .recover(refused -> Future.future(saved -> context.change(removal, saved::complete))));
    }

    /** @param retained whether the stream is to get the filter's retained messages */
    private Future<?> save(SessionFilter filter, boolean changed, boolean retained) {
        Map<String, String> entries = new HashMap<>();
        if (changed) {
            entries.putAll(StoredMqttSession.filter(filter.text, filter.options));
        }
        if (retained) {
            entries.putAll(StoredMqttSession.retainedRequest(filter.text));
        }
        return entries.isEmpty() ? Future.succeededFuture() : context.tryToChange(entries);
    }
}
