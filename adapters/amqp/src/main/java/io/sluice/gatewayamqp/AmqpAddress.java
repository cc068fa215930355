package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a source, a target or a message.
 *
 * @param name the client's name of the queue, within its group
 * @param member what follows {@code ::}, or empty
 * @param form that the client asks for; null for any
 */
record AmqpAddress(
        String group, String name, String member, @Nullable GroupForm form) {
    static final String DEFAULT_GROUP = "amqp";

    private static final int MAX_BYTES = 4096;
    private static final String QUEUES = "/queues/";
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    /** Other brokers give these a meaning. A queue of such a name would swallow requests. */
    private static final Pattern OF_OTHER_BROKERS =
            Pattern.compile("\\$cbs|(.*/)?\\$management|/management|activemq\\.management|/(exchanges?|amq/queue)/.*");

    private static final Pattern WILDCARD = Pattern.compile("(^|\\.)[#*](\\.|$)");

    /** @param defaultGroup of an address that names none */
    static AmqpAddress parse(@Nullable String address, @Nullable GroupForm wanted, String defaultGroup) {
        if (address == null || ByteBufUtil.utf8Bytes(address) > MAX_BYTES) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, "give an address of 1 to " + MAX_BYTES + " bytes, as group/queue");
        }
        if (address.startsWith(TOPIC)) {
            return named(address.substring(TOPIC.length()), GroupForm.TOPIC, defaultGroup);
        }
        if (address.startsWith(QUEUE)) {
            return named(address.substring(QUEUE.length()), GroupForm.WORK, defaultGroup);
        }
        return named(
                address.startsWith(QUEUES) ? decode(address.substring(QUEUES.length())) : address,
                wanted,
                defaultGroup);
    }

    /** Whether it has RabbitMQ's form for a queue. */
    static boolean namesQueue(@Nullable String address) {
        return address != null && address.startsWith(QUEUES);
    }

    static String decode(String escaped) {
        try {
            return URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, "the address " + escaped + " has a wrong escape; write % as %25");
        }
    }

    private static AmqpAddress named(String address, @Nullable GroupForm wanted, String defaultGroup) {
        int colons = address.indexOf("::");
        String path = colons < 0 ? address : address.substring(0, colons);
        if (path.isEmpty() || address.endsWith("::")) {
            throw new AmqpFault(
                    AmqpFault.NOT_FOUND, "there is no node \"" + address + "\"; an address is queue or group/queue");
        }
        int slash = path.indexOf('/');
        boolean hasGroup =
                slash > 0 && slash < path.length() - 1 && Partitions.problem(path.substring(0, slash)) == null;
        return new AmqpAddress(
                hasGroup ? path.substring(0, slash) : defaultGroup,
                hasGroup ? path.substring(slash + 1) : path,
                colons < 0 ? "" : address.substring(colons + 2),
                wanted);
    }

    QueueAddress queue() {
        return new QueueAddress(group, MappedNames.queue(name));
    }

    /** The value of the option {@code alias}. */
    String alias() {
        return ByteBufUtil.utf8Bytes(name) > MappedNames.MAX_ALIAS_BYTES ? "" : MappedNames.alias(name);
    }

    boolean isTemporary() {
        return name.startsWith(MappedNames.GENERATED_PREFIX);
    }

    /** Whether it is {@code NAME::NAME}. */
    boolean isOwnMember() {
        return !member.isEmpty() && (member.equals(name) || member.equals(group + "/" + name));
    }

    /** The work queue whose name is all of {@code ADDRESS::QUEUE}. */
    AmqpAddress memberQueue() {
        return new AmqpAddress(group, name + "::" + member, "", GroupForm.WORK);
    }

    /** @throws AmqpFault if no queue of this name may be made */
    void checkNew() {
        if (OF_OTHER_BROKERS.matcher(name).matches()) {
            throw new AmqpFault(
                    AmqpFault.NOT_FOUND,
                    "there is no node \"" + name + "\": use the name of a queue, or send to /exchanges/NAME/KEY");
        }
        if (WILDCARD.matcher(name).find()) {
            throw new AmqpFault(
                    AmqpFault.NOT_IMPLEMENTED,
                    "the address " + name + " has a wildcard: subscribe to each topic, or to one with a selector");
        }
    }
}
