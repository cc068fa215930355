package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the partitions of a queue, and finds the partition of a key.
 *
 * <p>Partition 3 of {@code orders/created} is the queue {@code created} in the <em>sibling group</em> {@code orders~3}.
 * Partition 0 is in the <em>home group</em> {@code orders}; the name {@code orders~0} addresses it alone.
 */
public final class Partitions {
    public static final int MAX_COUNT = 256;
    /** The length of {@code ~255}. */
    public static final int SUFFIX_CHARS = 4;
    /** The {@link #numberIn} of a plain name. */
    public static final int ALL = -1;

    private static final String UNNAMED = "unnamed-";
    private static final Pattern UNNAMED_NAME = Pattern.compile(UNNAMED + "[0-9a-f]{16}");
    private static final char MARK = '~';
    private static final int SEED = 0x9747b28c;
    private static final int FACTOR = 0x5bd1e995;

    private Partitions() {}

    public static int count(QueueOptions options) {
        return Math.toIntExact(options.get(QueueOption.PARTITIONS));
    }

    /** The name under which the group of a partition is stored. */
    public static String group(String home, int partition) {
        return partition == 0 ? home : address(home, partition);
    }

    /** The group name by which a client addresses only this partition. */
    public static String address(String home, int partition) {
        return home + MARK + partition;
    }

    /** The {@code group/queue} of one partition of that queue. For partition 0 the address stays as it is. */
    public static String queue(String address, int partition) {
        int slash = address.indexOf('/');
        return partition == 0
                ? address
                : group(home(address.substring(0, slash)), partition) + address.substring(slash);
    }

    /** The name without its partition. Permissions, limits and usage go by it. */
    public static String home(String group) {
        int mark = group.indexOf(MARK);
        return mark < 0 ? group : group.substring(0, mark);
    }

    /** The partition that a group name addresses; {@link #ALL} without a valid suffix. */
    public static int numberIn(String group) {
        int first = group.indexOf(MARK) + 1;
        int digits = group.length() - first;
        if (first == 0 || digits == 0 || digits >= SUFFIX_CHARS || (digits > 1 && group.charAt(first) == '0')) {
            return ALL;
        }
        int number = 0;
        for (int i = first; i < group.length(); i++) {
            char digit = group.charAt(i);
            if (digit < '0' || digit > '9') {
                return ALL;
            }
            number = number * 10 + digit - '0';
        }
        return number < MAX_COUNT ? number : ALL;
    }

    /** A {@code group/queue} without its partition. */
    public static String plain(String address) {
        int slash = address.indexOf('/');
        return slash < 0 || address.indexOf(MARK) < 0
                ? home(address)
                : home(address.substring(0, slash)) + address.substring(slash);
    }

    public static boolean isSibling(String group) {
        return numberIn(group) > 0;
    }

    /** The stored name of the group that a client addresses. */
    public static String stored(String group) {
        return numberIn(group) == 0 ? home(group) : group;
    }

    /** What is wrong with a group name that may address a partition, for people, or null. */
    public static @Nullable String problem(String group) {
        return Names.problem("group name", numberIn(group) == ALL ? group : home(group));
    }

    /** What the partitions call the subscription of a consumer that named none. */
    public static String unnamed(long consumerId) {
        return UNNAMED + HexFormat.of().toHexDigits(consumerId);
    }

    public static boolean isUnnamed(String subscription) {
        return UNNAMED_NAME.matcher(subscription).matches();
    }

    public static int ofKey(String key, int count) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return ofKey(ByteBuffer.wrap(bytes), 0, bytes.length, count);
    }

    /** The same partition that Kafka's Java client chooses: by MurmurHash2, with its seed. */
    public static int ofKey(ByteBuffer bytes, int start, int length, int count) {
        int hash = SEED ^ length;
        int done = 0;
        for (; length - done >= Integer.BYTES; done += Integer.BYTES) {
            int word = littleEndian(bytes, start + done, Integer.BYTES) * FACTOR;
            hash = (hash * FACTOR) ^ ((word ^ (word >>> 24)) * FACTOR);
        }
        if (done < length) {
            hash = (hash ^ littleEndian(bytes, start + done, length - done)) * FACTOR;
        }
        hash = (hash ^ (hash >>> 13)) * FACTOR;
        return ((hash ^ (hash >>> 15)) & Integer.MAX_VALUE) % count;
    }

    private static int littleEndian(ByteBuffer bytes, int start, int length) {
        int word = 0;
        for (int i = 0; i < length; i++) {
            word |= (bytes.get(start + i) & 0xFF) << (Byte.SIZE * i);
        }
        return word;
    }
}
