package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The address of a source, a target or a message.
 *
 * @param alias the client's name of the queue if that had to be mapped, else empty
 * @param subscription what follows {@code ::}, or empty
 * @param form that the client asks for, or that the queue has once it is found; null for any
 */
record AmqpAddress(
        QueueAddress queue,
        String alias,
        String subscription,
        @Nullable GroupForm form) {
    static final String DEFAULT_GROUP = "amqp";

    private static final String QUEUES = "/queues/";
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    static AmqpAddress parse(@Nullable String address, @Nullable GroupForm wanted) {
        if (address == null || ByteBufUtil.utf8Bytes(address) > MappedNames.MAX_ALIAS_BYTES) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD,
                    "give an address of 1 to " + MappedNames.MAX_ALIAS_BYTES + " bytes, as group/queue");
        }
        if (address.startsWith(TOPIC)) {
            return named(address.substring(TOPIC.length()), GroupForm.TOPIC);
        }
        if (address.startsWith(QUEUE)) {
            return named(address.substring(QUEUE.length()), GroupForm.WORK);
        }
        return named(address.startsWith(QUEUES) ? decode(address.substring(QUEUES.length())) : address, wanted);
    }

    private static String decode(String escaped) {
        try {
            return URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, "the address " + escaped + " has a wrong escape; write % as %25");
        }
    }

    private static AmqpAddress named(String address, @Nullable GroupForm wanted) {
        String[] parts = address.split("::", 2);
        int slash = parts[0].indexOf('/');
        boolean hasGroup = slash > 0 && Names.isValid(parts[0].substring(0, slash));
        String name = hasGroup ? parts[0].substring(slash + 1) : parts[0];
        if (name.isEmpty() || name.startsWith("$") || name.startsWith("/") || address.endsWith("::")) {
            throw new AmqpFault(
                    AmqpFault.NOT_FOUND, "there is no node \"" + address + "\"; an address is queue or group/queue");
        }
        QueueAddress queue =
                new QueueAddress(hasGroup ? parts[0].substring(0, slash) : DEFAULT_GROUP, MappedNames.queue(name));
        return parts.length == 1
                ? new AmqpAddress(queue, MappedNames.alias(name), "", wanted)
                : new AmqpAddress(queue, MappedNames.alias(name), MappedNames.subscription(parts[1]), GroupForm.TOPIC);
    }

    boolean isTemporary() {
        return queue.queue().startsWith(MappedNames.GENERATED_PREFIX);
    }

    /** The address of the queue that has these options. @throws AmqpFault if the client expects another form */
    AmqpAddress found(QueueOptions options) {
        GroupForm actual = options.get(QueueOption.FORM);
        boolean actsAsQueue = actual == GroupForm.WORK
                || !options.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
        if (form == GroupForm.TOPIC ? actual == GroupForm.WORK : form != null && !actsAsQueue) {
            throw new AmqpFault(
                    AmqpFault.NOT_FOUND,
                    queue + " has the form " + actual + ": use it as a "
                            + (actual == GroupForm.WORK ? "queue" : "topic") + ", or take another name");
        }
        return new AmqpAddress(queue, alias, subscription, form == GroupForm.WORK ? form : actual);
    }
}
