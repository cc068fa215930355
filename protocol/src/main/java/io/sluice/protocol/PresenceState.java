package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;

/** The bound and the reserved names of what a presence keeps for its protocol. */
public final class PresenceState {
    /** Of all entries of a presence, each counted by {@link #entryBytes}. */
    public static final int MAX_BYTES = 65_536;

    /** Removing the entry of this prefix and a subscription's name gives that up. It ends with its last owner. */
    public static final String DISOWN_PREFIX = "disown:";

    public static final String MARK_PREFIX = "#";

    private static final int ENTRY_BYTES = 16;

    private PresenceState() {}

    /** Name and value in UTF-8, and 16 more; 0 for an empty value. */
    public static int entryBytes(String name, String value) {
        return value.isEmpty() ? 0 : ENTRY_BYTES + ByteBufUtil.utf8Bytes(name) + ByteBufUtil.utf8Bytes(value);
    }

    public static String markName(long number) {
        return MARK_PREFIX + number;
    }
}
