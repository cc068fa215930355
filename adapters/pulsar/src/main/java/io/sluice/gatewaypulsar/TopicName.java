package io.sluice.gatewaypulsar;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The name of a topic, or of one of its partitions. Immutable.
 *
 * @param namespace {@code TENANT/NAMESPACE}. Its first word is only a part of the name: the login chooses the tenant
 * @param local without the suffix of a partition
 * @param partition −1 without that suffix
 */
record TopicName(String namespace, String local, int partition) {
    private static final String SCHEME = "persistent://";
    private static final String DEFAULT_NAMESPACE = "public/default";
    private static final String DEFAULT_GROUP = "pulsar";

    /** A namespace with this first word addresses the queue group that its second word names. */
    private static final String ANY_GROUP = "sluice/";

    private static final String SUFFIX = "-partition-";
    private static final Pattern PARTITION = Pattern.compile("(.+)" + SUFFIX + "(0|[1-9]\\d{0,8})");
    private static final int MAX_BYTES = MappedNames.MAX_ALIAS_BYTES;

    /** Throws {@link Declined}. */
    static TopicName parse(String text) {
        if (text.startsWith("non-persistent://")) {
            throw Declined.notAllowed("Sluice has no non-persistent topics: use persistent://");
        }
        boolean isFull = text.startsWith(SCHEME);
        String[] words = text.substring(isFull ? SCHEME.length() : 0).split("/", 3);
        boolean isShort = !isFull && words.length == 1;
        if (!isShort && (words.length != 3 || words[0].endsWith(":"))) {
            throw Declined.notAllowed("the topic's name is not valid: use NAME or persistent://TENANT/NAMESPACE/NAME");
        }
        String namespace = isShort ? DEFAULT_NAMESPACE : namespace(words[0] + "/" + words[1]);
        String local = valid("topic's name", words[words.length - 1]);
        Matcher suffixed = PARTITION.matcher(local);
        return suffixed.matches()
                ? new TopicName(namespace, suffixed.group(1), Integer.parseInt(suffixed.group(2)))
                : new TopicName(namespace, local, -1);
    }

    /** Returns the text if it is the name of a namespace, or throws {@link Declined}. */
    static String namespace(String text) {
        int slash = valid("namespace", text).indexOf('/');
        if (slash < 1 || slash == text.length() - 1 || slash != text.lastIndexOf('/')) {
            throw Declined.notAllowed("the namespace is not valid: use TENANT/NAMESPACE, such as " + DEFAULT_NAMESPACE);
        }
        return text;
    }

    /** Returns the text if it can be a name, or throws {@link Declined}. */
    static String valid(String what, String text) {
        if (text.isEmpty()
                || ByteBufUtil.utf8Bytes(text) > MAX_BYTES
                || text.chars().anyMatch(Character::isISOControl)) {
            throw Declined.notAllowed(
                    "the " + what + " is not valid: use 1 to " + MAX_BYTES + " bytes without control characters");
        }
        return text;
    }

    /** Returns the queue group of a namespace. A dot in its first word would make it ambiguous, so that is hashed. */
    static String groupOf(String namespace) {
        if (namespace.equals(DEFAULT_NAMESPACE)) {
            return DEFAULT_GROUP;
        }
        String group =
                namespace.startsWith(ANY_GROUP) ? namespace.substring(ANY_GROUP.length()) : namespace.replace('/', '.');
        int dot = namespace.indexOf('.');
        return Names.isValid(group) && (dot < 0 || dot > namespace.indexOf('/'))
                ? group
                : MappedNames.subscription(namespace);
    }

    /** Addresses the topic as a whole. */
    QueueAddress address() {
        return new QueueAddress(groupOf(namespace), MappedNames.queue(local));
    }

    TopicName inPartition(int number) {
        return new TopicName(namespace, local, number);
    }

    /** Returns the names of so many partitions; for 0, this name. */
    List<TopicName> partitions(int count) {
        return count == 0
                ? List.of(this)
                : IntStream.range(0, count).mapToObj(this::inPartition).toList();
    }

    /** Returns what a pattern must match: the name of the whole topic, without its scheme. */
    String withoutScheme() {
        return namespace + "/" + local;
    }

    /** Removes the scheme from a pattern of topics. It may follow a flag, or the start of a quotation. */
    static String patternWithoutScheme(String pattern) {
        int at = pattern.indexOf(SCHEME);
        return at < 0 ? pattern : pattern.substring(0, at) + pattern.substring(at + SCHEME.length());
    }

    @Override
    public String toString() {
        return SCHEME + namespace + "/" + local + (partition < 0 ? "" : SUFFIX + partition);
    }
}
