package io.sluice.queuegroups.api;

/** What a shard remembers of a message's key. */
public final class KeyHashes {
    private KeyHashes() {}

    /** 32 bits are enough: keys that collide only wait for each other. */
    public static int fold(long hash) {
        int folded = (int) (hash ^ hash >>> 32);
        return folded == 0 && hash != 0 ? 1 : folded;
    }
}
