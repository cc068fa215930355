package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
import org.jspecify.annotations.Nullable;

/**
 * Prevents an API key from exceeding its permissions by making the server move messages from one queue to another. For
 * example, a key that may manage {@code payroll} but not consume from it could dead-letter its messages into a queue
 * that the key may consume from. A <em>flow</em> is any such movement: a binding, a dead-letter route, an alternate
 * exchange, a redrive, or an undelete under another name.
 *
 * <p>If the key may read the target, it must be allowed to read the source. If it may write the source, it must be
 * allowed to write the target, with the exception in {@link #deniedRoute}. A key that only manages gains nothing from a
 * flow, and is never refused here.
 *
 * <p>Each {@code denied…} method returns the error text of a refusal, or null if the flow is allowed.
 */
public final class FlowAccess {
    /** As a source or target: any queue or exchange of the group. */
    static final String ANY = "*";

    private FlowAccess() {}

    /**
     * Returns whether a route could widen the key's access. It cannot if the key may read and write the whole group, or
     * nothing in it.
     */
    public static boolean canGain(Principal key, String group) {
        Permissions may = key.permissions();
        return (reads(key, group, ANY) || writes(key, group, ANY))
                && !(may.mayConsume(group, ANY) && may.mayPublish(group, ANY));
    }

    /** Checks a move of stored messages: a redrive, or an undelete under another name. */
    public static @Nullable String deniedMove(Principal key, String group, String from, String to) {
        // The key may have routed messages that it wrote into a queue that it manages and consumes.
        boolean writesSource = writes(key, group, from) || owns(key, group, from) && writes(key, group, ANY);
        String denied = deniedRead(key, group, from, to, reads(key, group, to));
        return denied != null || !writesSource || key.permissions().mayPublish(group, to)
                ? denied
                : deniedWrite(key, group, from, to);
    }

    /**
     * Checks a change, such as a shorter TTL, that makes a queue dead-letter more messages through an exchange that
     * somebody else has set. That exchange may lead to any queue of the group.
     */
    public static @Nullable String deniedPush(Principal key, String group, String from) {
        return deniedRead(key, group, from, ANY, reads(key, group, ANY));
    }

    /**
     * Checks only that the key gains no read access. It is for flows whose messages the key cannot choose, and which
     * therefore give it no way to publish.
     */
    public static @Nullable String deniedRead(Principal key, String group, String from, String to) {
        return deniedRead(key, group, from, to, reads(key, group, to));
    }

    /** Checks the undelete of a group under another name, with its messages and its routes. */
    public static @Nullable String deniedGroupMove(Principal key, String from, String to) {
        Permissions may = key.permissions();
        String subject = "group '" + from + "' cannot become '" + to + "'";
        if (reads(key, to, ANY) && !(may.mayConsume(from, ANY) && may.mayConsume(to, ANY))) {
            return refusal(key, subject, "read", "consume:" + (may.mayConsume(from, ANY) ? to : from) + "/*");
        }
        return (writes(key, from, ANY) || writes(key, to, ANY)) && !may.mayPublish(to, ANY)
                ? refusal(key, subject, "write", "publish:" + to + "/*")
                : null;
    }

    /**
     * Checks a dead-letter route, an alternate exchange or a binding. A key may route to a target that it manages and
     * consumes, as a consumer does with its own queue.
     *
     * @param toExchange whether the target passes messages on, perhaps to any queue
     */
    public static @Nullable String deniedRoute(
            Principal key, String group, String from, String to, boolean toExchange) {
        boolean mayWrite = key.permissions().mayPublish(group, to) || owns(key, group, to);
        String denied = deniedRead(key, group, from, to, reads(key, group, toExchange ? ANY : to));
        return denied != null || mayWrite || !writes(key, group, from) ? denied : deniedWrite(key, group, from, to);
    }

    private static @Nullable String deniedRead(
            Principal key, String group, String from, String to, boolean readsTarget) {
        return readsTarget && !key.permissions().mayConsume(group, from)
                ? refusal(key, flow(group, from, to), "read", "consume:" + address(group, from))
                : null;
    }

    private static String deniedWrite(Principal key, String group, String from, String to) {
        return refusal(key, flow(group, from, to), "write", "publish:" + address(group, to));
    }

    private static String flow(String group, String from, String to) {
        return "messages of " + address(group, from) + " cannot go to " + address(group, to);
    }

    private static String address(String group, String name) {
        return Partitions.home(group) + "/" + name;
    }

    /** Returns whether the key may consume at least some messages of that queue. */
    private static boolean reads(Principal key, String group, String name) {
        Permissions may = key.permissions();
        return (name.equals(ANY) ? may.mayConsumeIn(group) : may.mayConsume(group, name))
                || coversTopics(may.consumeTopics(), group, name);
    }

    /** Returns whether the key may publish at least some messages to that queue. */
    private static boolean writes(Principal key, String group, String name) {
        Permissions may = key.permissions();
        return (name.equals(ANY) ? may.mayPublishIn(group) : may.mayPublish(group, name))
                || coversTopics(may.publishTopics(), group, name);
    }

    private static boolean owns(Principal key, String group, String name) {
        return key.permissions().mayManage(group, name) && key.permissions().mayConsume(group, name);
    }

    private static boolean coversTopics(TopicRules rules, String group, String name) {
        return !rules.filters().isEmpty()
                && group.equals(TopicRules.QUEUE.group())
                && (name.equals(ANY) || name.equals(TopicRules.QUEUE.queue()));
    }

    private static String refusal(Principal key, String subject, String verb, String needed) {
        return subject + ", since key '" + key.keyName() + "' could then " + verb + " beyond its permissions: it needs "
                + needed + ", or ask the operator";
    }
}
