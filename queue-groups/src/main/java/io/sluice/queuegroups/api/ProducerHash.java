package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The hash by which a shard remembers an evicted producer: the first 64 bits of SHA-256. Snapshots contain it, so it
 * must not change. Clients choose identities, and must not be able to choose one with the hash of another.
 */
public final class ProducerHash {
    private ProducerHash() {}

    public static long of(byte[] identity) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(identity))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
