package io.sluice.queuegroups.api;

/**
 * The lowest offset of one partition that a consumer group of Kafka or RocketMQ needs (ADR 0300). Immutable.
 *
 * @param offset counts from 1, like the stream
 * @param consumerGroup the id of that consumer group, for display only
 */
public record GroupFloor(long offset, String consumerGroup) {
    /** The floor of a partition that no consumer group needs. */
    public static final GroupFloor NONE = new GroupFloor(Long.MAX_VALUE, "");

    public static final int MAX_NAME_CHARS = 200;

    /** No name of a subscription has a space. */
    private static final String HOLDER_PREFIX = "consumer group ";

    /** Returns the id of a consumer group, shortened and without control characters. */
    public static String displayName(String id) {
        StringBuilder name = new StringBuilder();
        id.codePoints()
                .limit(MAX_NAME_CHARS)
                .forEach(each -> name.appendCodePoint(Character.isISOControl(each) ? '?' : each));
        return name.toString();
    }

    /** Returns the name that statistics show where they otherwise name a subscription. */
    public String holder() {
        return HOLDER_PREFIX + consumerGroup;
    }

    public static boolean isHolder(String name) {
        return name.startsWith(HOLDER_PREFIX);
    }

    /** Returns the lower of the two floors, and this one if they have the same offset. */
    public GroupFloor min(GroupFloor other) {
        return other.offset < offset ? other : this;
    }
}
