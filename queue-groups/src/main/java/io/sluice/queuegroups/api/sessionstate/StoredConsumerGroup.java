package io.sluice.queuegroups.api.sessionstate;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A view of the session-state entries that store a Kafka consumer group. It reads the entries, and builds changes to
 * them. A <em>change</em> maps entry names to new values, and an empty value removes the entry.
 * {@link ConsumerGroupEntries} defines the released names, values and limits.
 *
 * <p>The <em>head</em> is the entry with the group's generation, member count and protocol type. A <em>staged</em>
 * entry is an offset that an open transaction will commit.
 */
public record StoredConsumerGroup(NavigableMap<String, String> entries) {
    /** The limit on the offsets of a consumer group. The rest of its state is for its members. */
    public static final int MAX_OFFSET_BYTES = 2 << 20;

    /** The prefix of a member of a RocketMQ group. Its client id follows it. Only the coordinator reads the value. */
    public static final String ROCKETMQ_MEMBER_PREFIX = "r:";

    /** The prefix of a RocketMQ lock. The stream, a colon and the partition follow it. The value is a client id. */
    public static final String ROCKETMQ_LOCK_PREFIX = "l:";

    /**
     * The prefix of a <em>lost</em> member of a RocketMQ group, whose connection ended before it unregistered. It may
     * still run, so it prevents a reset. Its client id follows the prefix. From format version 7 on.
     */
    public static final String ROCKETMQ_LOST_PREFIX = "z:";

    /** How long a coordinator keeps a lost member. A running client joins again with a heartbeat within 30 s. */
    public static final int LOST_MEMBER_MS = 45_000;

    /**
     * The prefix of an <em>awaited</em> stream, which did not exist when a RocketMQ group subscribed to it. The group
     * skips none of its messages. The stream's name follows the prefix. From format version 7 on.
     */
    private static final String AWAITED_PREFIX = "w:";

    /** The prefix of a staged entry. A producer id, a colon and the name of the offset's entry follow it. */
    private static final String STAGED_PREFIX = "x:";

    /**
     * The prefix of a <em>subscription</em>, which records that members have read a stream with {@code keepUnacked}.
     * The stream's name follows it, and the value is its {@link CommittedOffset#topicId}. From format version 7 on.
     */
    private static final String SUBSCRIPTION_PREFIX = "s:";

    /** Returns whether the session states under this API key name are consumer groups. */
    public static boolean isCoordinator(String keyName) {
        return keyName.equals(ConsumerGroupEntries.KEY_NAME);
    }

    /**
     * Returns the change that records a new claim by a coordinator. No earlier session state with the same client id
     * has had the new value.
     */
    public Map<String, String> nextClaim(long sessionStateId) {
        String last = entries.get(ConsumerGroupEntries.CLAIM);
        long count = last == null ? 1 : Long.parseLong(last.substring(last.indexOf(':') + 1)) + 1;
        return Map.of(ConsumerGroupEntries.CLAIM, sessionStateId + ":" + count);
    }

    /**
     * Returns the <em>fence</em>: the entry that names the claim under which these entries were read. A coordinator
     * adds it to each change, so that the machine can refuse changes from a deposed coordinator.
     */
    public Map<String, String> fence() {
        return Map.of(ConsumerGroupEntries.CLAIM, entries.getOrDefault(ConsumerGroupEntries.CLAIM, ""));
    }

    /** Returns whether the change carries the fence of a different claim, and must therefore be refused. */
    public boolean fencesOff(Map<String, String> change) {
        String claim = change.get(ConsumerGroupEntries.CLAIM);
        return claim != null && !claim.equals(entries.get(ConsumerGroupEntries.CLAIM));
    }

    public static boolean isOnlyFence(Map<String, String> change) {
        return change.keySet().stream().allMatch(ConsumerGroupEntries.CLAIM::equals);
    }

    public @Nullable Head head() {
        return ConsumerGroupEntries.head(entries);
    }

    public static boolean isOffset(String name) {
        return name.startsWith(ConsumerGroupEntries.OFFSET_PREFIX);
    }

    /** Returns the queue in a {@link CommittedOffset#name}. */
    public static String queueOf(String offsetName) {
        return offsetName.substring(ConsumerGroupEntries.OFFSET_PREFIX.length(), offsetName.lastIndexOf(':'));
    }

    public List<CommittedOffset> offsets() {
        return ConsumerGroupEntries.offsets(entries);
    }

    /**
     * Returns the committed offsets that exist under the given names.
     *
     * @param names each is a {@link CommittedOffset#name}
     */
    public List<CommittedOffset> offsets(Set<String> names) {
        return names.stream()
                .filter(entries::containsKey)
                .map(name -> CommittedOffset.of(name, Objects.requireNonNull(entries.get(name))))
                .toList();
    }

    /** Returns the change that stages the offsets among the given entries for a producer's open transaction. */
    public static Map<String, String> staging(long producerId, Map<String, String> offsets) {
        Map<String, String> change = new LinkedHashMap<>();
        offsets.forEach((name, value) -> {
            if (isOffset(name)) {
                change.put(STAGED_PREFIX + producerId + ":" + name, value);
            }
        });
        return change;
    }

    /** Returns the change that removes a producer's staged offsets and, if {@code commit} is true, commits them. */
    public Map<String, String> unstaging(long producerId, boolean commit) {
        Map<String, String> change = new LinkedHashMap<>();
        entriesWithPrefix(STAGED_PREFIX + producerId + ":").forEach((name, value) -> {
            change.put(name, "");
            if (commit) {
                change.put(unstagedName(name), value);
            }
        });
        return change;
    }

    /** Returns the offsets that open transactions will commit. */
    public List<CommittedOffset> stagedOffsets() {
        return entriesWithPrefix(STAGED_PREFIX).entrySet().stream()
                .map(entry -> CommittedOffset.of(unstagedName(entry.getKey()), entry.getValue()))
                .toList();
    }

    /** Returns the topic id of each subscription, by the name of its stream. */
    public Map<String, Long> subscriptions() {
        Map<String, Long> topicIds = new TreeMap<>();
        entriesWithPrefix(SUBSCRIPTION_PREFIX)
                .forEach((name, value) ->
                        topicIds.put(name.substring(SUBSCRIPTION_PREFIX.length()), Long.parseLong(value)));
        return topicIds;
    }

    public boolean subscribes(String queue, long topicId) {
        return Long.toString(topicId).equals(entries.get(SUBSCRIPTION_PREFIX + queue));
    }

    /** Returns the change that stores a subscription. */
    public static Map<String, String> subscribing(String queue, long topicId) {
        return Map.of(SUBSCRIPTION_PREFIX + queue, Long.toString(topicId));
    }

    /** Returns the change that removes the subscription to a stream. It is empty if there is no such subscription. */
    public Map<String, String> unsubscribing(String queue) {
        String name = SUBSCRIPTION_PREFIX + queue;
        return entries.containsKey(name) ? Map.of(name, "") : Map.of();
    }

    /**
     * Returns whether the group awaits the stream, or has an offset in it or in a deleted stream of its name.
     *
     * @param pending the entry names in changes that are not applied yet, which count too
     */
    public boolean hasStartedIn(String queue, Stream<String> pending) {
        String offsets = ConsumerGroupEntries.OFFSET_PREFIX + queue + ":";
        String awaited = AWAITED_PREFIX + queue;
        return entries.containsKey(awaited)
                || !entriesWithPrefix(offsets).isEmpty()
                || pending.anyMatch(name -> name.startsWith(offsets) || name.equals(awaited));
    }

    public int awaitedCount() {
        return entriesWithPrefix(AWAITED_PREFIX).size();
    }

    /** Returns the change that stores an awaited stream. */
    public static Map<String, String> awaiting(String queue) {
        return Map.of(AWAITED_PREFIX + queue, "1");
    }

    /** Returns the change after which the stream is not awaited. It is empty if that is so already. */
    public Map<String, String> notAwaiting(String queue) {
        String name = AWAITED_PREFIX + queue;
        return entries.containsKey(name) ? Map.of(name, "") : Map.of();
    }

    public boolean hasLostMembers() {
        return !entriesWithPrefix(ROCKETMQ_LOST_PREFIX).isEmpty();
    }

    public static boolean isStaged(String name) {
        return name.startsWith(STAGED_PREFIX);
    }

    /**
     * Returns the offset's staged name without a producer id. It is shorter than any real staged name of that offset.
     */
    public static String shortestStagedName(String offsetName) {
        return STAGED_PREFIX + ":" + offsetName;
    }

    /** Returns the name of the offset that a staged entry stands for. Returns any other name unchanged. */
    public static String unstagedName(String name) {
        return isStaged(name) ? name.substring(offsetNameIndex(name)) : name;
    }

    /** Compares the names of two staged entries by their {@link #unstagedName}, and allocates nothing. */
    public static int compareByOffset(String first, String second) {
        int firstIndex = offsetNameIndex(first);
        int secondIndex = offsetNameIndex(second);
        while (firstIndex < first.length() && secondIndex < second.length()) {
            int difference = first.charAt(firstIndex++) - second.charAt(secondIndex++);
            if (difference != 0) {
                return difference;
            }
        }
        return (first.length() - firstIndex) - (second.length() - secondIndex);
    }

    private static int offsetNameIndex(String stagedName) {
        return stagedName.indexOf(':', STAGED_PREFIX.length()) + 1;
    }

    /** Returns the names of the offsets that an open transaction may change. */
    public Set<String> unstableNames() {
        return entriesWithPrefix(STAGED_PREFIX).keySet().stream()
                .map(StoredConsumerGroup::unstagedName)
                .collect(Collectors.toSet());
    }

    /**
     * Returns a copy of the committed offsets with the given names, or of all committed offsets if the set is empty.
     */
    public Map<String, String> offsetEntries(Set<String> names) {
        Map<String, String> found = new TreeMap<>();
        if (names.isEmpty()) {
            found.putAll(entriesWithPrefix(ConsumerGroupEntries.OFFSET_PREFIX));
        } else {
            names.forEach(name -> found.compute(name, (same, absent) -> entries.get(name)));
        }
        return found;
    }

    /** Returns the change that commits the offsets, and that also stores the head if the group has none. */
    public Map<String, String> commit(String groupId, Head head, List<CommittedOffset> offsets) {
        Map<String, String> change = new LinkedHashMap<>();
        if (!entries.containsKey(ConsumerGroupEntries.HEAD)) {
            putHead(groupId, head, change);
        }
        offsets.forEach(offset -> change.put(offset.name(), offset.value()));
        return change;
    }

    /** Returns the change that replaces only the head. The group must already have a head. */
    public static Map<String, String> newHead(Head head) {
        return Map.of(ConsumerGroupEntries.HEAD, head.value());
    }

    public static String memberName(String memberId) {
        return ConsumerGroupEntries.MEMBER_PREFIX + memberId;
    }

    /** Passes the id and the stored value of each member to the reader. */
    public void readMembers(BiConsumer<String, String> reader) {
        String prefix = ConsumerGroupEntries.MEMBER_PREFIX;
        entriesWithPrefix(prefix).forEach((name, value) -> reader.accept(name.substring(prefix.length()), value));
    }

    /**
     * Returns the change that replaces the head and all members.
     *
     * @param members the values of the new members, by {@link #memberName}
     * @param pending the entry names in earlier changes that are not applied yet
     */
    public Map<String, String> rebalance(
            String groupId, Head head, Map<String, String> members, Stream<String> pending) {
        Map<String, String> change = removal(ConsumerGroupEntries.MEMBER_PREFIX, pending);
        change.keySet().removeAll(members.keySet());
        putHead(groupId, head, change);
        change.putAll(members);
        return change;
    }

    /**
     * Returns the change that removes all members, also lost ones, and their locks. It keeps the generation, and is
     * empty if there are no members.
     */
    public Map<String, String> withoutMembers(String groupId) {
        Head head = head();
        Map<String, String> change = removal(ROCKETMQ_MEMBER_PREFIX, Stream.of());
        change.putAll(removal(ROCKETMQ_LOST_PREFIX, Stream.of()));
        if (head == null || (head.memberCount() == 0 && change.isEmpty())) {
            return Map.of();
        }
        change.putAll(removal(ROCKETMQ_LOCK_PREFIX, Stream.of()));
        change.putAll(rebalance(groupId, new Head(head.generation(), 0, head.protocolType()), Map.of(), Stream.of()));
        return change;
    }

    /**
     * Returns the change that deletes the group. It removes the offsets before the head, so that a retry after a
     * partial deletion still finds the group.
     */
    public Map<String, String> deletion(Stream<String> pending) {
        Map<String, String> change = removal(ConsumerGroupEntries.OFFSET_PREFIX, pending);
        change.putAll(removal(SUBSCRIPTION_PREFIX, Stream.of()));
        change.putAll(removal(AWAITED_PREFIX, Stream.of()));
        change.put(ConsumerGroupEntries.HEAD, "");
        return change;
    }

    private static void putHead(String groupId, Head head, Map<String, String> change) {
        if (ConsumerGroupEntries.isLong(groupId)) {
            change.put(ConsumerGroupEntries.LONG_ID, groupId);
        }
        change.put(ConsumerGroupEntries.HEAD, head.value());
    }

    private Map<String, String> removal(String prefix, Stream<String> pending) {
        Map<String, String> change = new LinkedHashMap<>();
        Stream.concat(entriesWithPrefix(prefix).keySet().stream(), pending.filter(name -> name.startsWith(prefix)))
                .forEach(name -> change.put(name, ""));
        return change;
    }

    /**
     * Returns the entries whose names have the prefix. Every prefix ends with a colon, and the semicolon is the next
     * character in the sort order.
     */
    private Map<String, String> entriesWithPrefix(String prefix) {
        return entries.subMap(prefix, prefix.substring(0, prefix.length() - 1) + ';');
    }
}
