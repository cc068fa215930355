package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SessionEntries;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TopicRules;
import org.jspecify.annotations.Nullable;

/** What topics stand for, and which of them one client may use. The core lets it use the whole topic queue. */
final class MqttAccess {
    static final String QUEUE_PREFIX = SessionEntries.QUEUE_PREFIX;
    static final String RULE =
            "a topic has 1 to 1024 bytes without wildcards and control characters; a work queue is $queue/GROUP/QUEUE";

    final Principal principal;
    private final TopicRules publish;
    private final TopicRules consume;

    MqttAccess(Principal principal, String clientId) {
        this.principal = principal;
        this.publish = principal.permissions().publishTopics().forClient(clientId, device(principal));
        this.consume = principal.permissions().consumeTopics().forClient(clientId, device(principal));
    }

    private static String device(Principal principal) {
        return principal.subject().isEmpty() ? principal.keyName() : principal.subject();
    }

    static boolean isValid(String topic) {
        return MqttMessages.isTopic(topic)
                && ByteBufUtil.utf8Bytes(topic) <= MessageValidator.MAX_KEY_BYTES
                && (!topic.startsWith(QUEUE_PREFIX) || queueOf(topic) != null);
    }

    /** The queue that a topic or filter names, or null. It is never the topic queue. */
    static @Nullable QueueAddress queueOf(String topic) {
        QueueAddress queue =
                topic.startsWith(QUEUE_PREFIX) ? QueueAddress.parse(topic.substring(QUEUE_PREFIX.length())) : null;
        return queue == null || TopicRules.QUEUE.equals(new QueueAddress(Partitions.home(queue.group()), queue.queue()))
                ? null
                : queue;
    }

    /** Why the key may not connect in this way, or null. */
    @Nullable
    String problem(ConnectRequest request) {
        Permissions own = principal.permissions();
        if ((own.publishTopics().namesKey() || own.consumeTopics().namesKey())
                && !request.assigned()
                && !request.clientId().equals(device(principal))) {
            return "API key " + principal.keyName() + " is for one device: use the client id " + device(principal);
        }
        String will =
                request.will() == null ? null : MessageFormat.key(request.will().message(), 0);
        return will == null || mayPublish(will) ? null : denial("publish a will to", will);
    }

    boolean mayPublish(String topic) {
        QueueAddress named = queueOf(topic);
        QueueAddress queue = named == null ? TopicRules.QUEUE : named;
        return principal.permissions().mayPublish(queue.group(), queue.queue())
                || named == null && publish.covers(topic);
    }

    boolean maySubscribe(SessionFilter filter) {
        return principal.permissions().mayConsume(filter.queue.group(), filter.queue.queue())
                || !filter.isQueue() && consume.covers(filter.keys);
    }

    String denial(String action, String topic) {
        return "API key " + principal.keyName() + " may not " + action + " " + topic;
    }
}
