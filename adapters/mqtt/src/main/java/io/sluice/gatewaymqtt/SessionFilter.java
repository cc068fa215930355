package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.TopicRules;
import org.jspecify.annotations.Nullable;

/** One filter of a session, with its options. */
final class SessionFilter {
    private static final String SHARE_PREFIX = SessionEntries.SHARE_PREFIX;

    private static final int MAX_TEXT_BYTES = 1_280;
    private static final int NO_LOCAL = 4;
    private static final int RETAIN_AS_PUBLISHED = 8;

    /** As the client wrote it. */
    final String text;

    final QueueAddress queue;
    /** The filter of keys; empty for a work queue. */
    final String keys;

    /** The low four bits of the options in SUBSCRIBE, and from bit 8 on the subscription identifier. */
    long options;

    /** Its place among the {@link RemovedFilters}. */
    long removalNumber;
    /** Whether an earlier connection made it. */
    boolean resumed;

    /** Null unless it has a consumer of its own. */
    @Nullable
    DeliverySource source;

    private final SessionContext context;
    private final boolean own;

    SessionFilter(SessionContext context, String text) {
        QueueAddress named = MqttAccess.queueOf(text);
        this.context = context;
        this.text = text;
        this.queue = named == null ? TopicRules.QUEUE : named;
        this.own = named == null && !isShared(text);
        this.keys = named != null ? "" : text.substring(own ? 0 : text.indexOf('/', SHARE_PREFIX.length()) + 1);
    }

    static boolean isShared(String text) {
        return text.startsWith(SHARE_PREFIX);
    }

    boolean isQueue() {
        return !queue.equals(TopicRules.QUEUE);
    }

    /** Of the subscription that it has with a consumer of its own; empty for a work queue. */
    String name() {
        if (own) {
            return SessionEntries.subscription(context.id(), text);
        }
        return isQueue() ? "" : MappedNames.subscription(text);
    }

    /** Whether no other session reads its subscription. */
    boolean isOwn() {
        return own;
    }

    /** What is wrong with the text, for people, or null. */
    @Nullable
    String problem() {
        if (text.startsWith(MqttAccess.QUEUE_PREFIX)) {
            return isQueue() ? null : "a work queue is $queue/GROUP/QUEUE, without wildcards";
        }
        if (!own && (ByteBufUtil.utf8Bytes(text) > MAX_TEXT_BYTES || !text.matches("[$]share/[^/+#]+/.+"))) {
            return "a shared subscription is $share/NAME/FILTER, in at most " + MAX_TEXT_BYTES + " bytes";
        }
        return KeySyntax.sessionProblem(keys);
    }

    /** An unacknowledged message of a shared subscription may go to another client, so that has at most QoS 1. */
    void set(MqttSubscriptionOption wanted, long identifier) {
        options = identifier << Byte.SIZE
                | Math.min(own ? 2 : 1, wanted.qos().value())
                | ((wanted.isNoLocal() || context.request().bridge()) && own ? NO_LOCAL : 0)
                | (wanted.isRetainAsPublished() || context.request().bridge() ? RETAIN_AS_PUBLISHED : 0);
    }

    int qos() {
        return (int) (options & 3);
    }

    boolean noLocal() {
        return (options & NO_LOCAL) != 0;
    }

    boolean retainAsPublished() {
        return (options & RETAIN_AS_PUBLISHED) != 0;
    }

    long identifier() {
        return options >>> Byte.SIZE;
    }

    /** @param retained whether it gets the retained messages now */
    SubscriptionSpec spec(boolean retained) {
        if (isQueue()) {
            return StreamPlace.spec(context, queue, resumed);
        }
        boolean owned = context.isKept() || !own;
        SubscriptionSpec spec = new SubscriptionSpec(name(), keys, owned);
        spec = retained ? spec.withStart(StartPosition.EARLIEST).withSeek(true) : spec;
        return owned ? spec.owned() : spec;
    }
}
