package io.sluice.queuegroups.shard.seal;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.shard.seal.SealTrailer.Span;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM over the bodies of a span, in place. Their checksums are encrypted too, since they would reveal short
 * bodies.
 *
 * <p>The AES key is HMAC-SHA256 of the entry's salt under the tenant's key, and the nonce is the span's position. So no
 * pair of them repeats, whichever leader or restored copy of a cluster writes. <em>Confined to:</em> one thread.
 */
final class SpanCipher {
    private static final int NONCE_BYTES = 12;
    private static final int CRC_BYTES = 4;
    private static final int CRC_AT = MessageFormat.FIXED_BYTES - CRC_BYTES;
    private static final int SCRATCH_BYTES = 24 << 10;

    private final byte[] inScratch = new byte[SCRATCH_BYTES];
    private final byte[] outScratch = new byte[SCRATCH_BYTES];
    private final Cipher cipher;
    private final Mac mac;

    SpanCipher() {
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
            mac = Mac.getInstance("HmacSHA256");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has AES-GCM and HMAC-SHA256", e);
        }
    }

    /** The key of one tenant for one entry. */
    SecretKey derive(SecretKey tenantKey, byte[] salt) {
        return new SecretKeySpec(hmac(tenantKey, salt), "AES");
    }

    byte[] hmac(SecretKey tenantKey, byte[] input) {
        try {
            mac.init(tenantKey);
            return mac.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC takes any key", e);
        }
    }

    /** Fills in the span's tag. */
    void seal(ByteBuffer entry, Span span, SecretKey key) {
        byte[] plain = room(inScratch, span);
        int bytes = gather(entry, span, plain);
        byte[] sealed = run(Cipher.ENCRYPT_MODE, key, span, plain, bytes);
        System.arraycopy(sealed, bytes, span.tag(), 0, SealTrailer.TAG_BYTES);
        scatter(sealed, entry, span);
    }

    /** @throws SealedBodyException if the tag does not fit; the entry then stays as it is */
    void open(ByteBuffer entry, Span span, SecretKey key) {
        byte[] sealed = room(inScratch, span);
        int bytes = gather(entry, span, sealed);
        System.arraycopy(span.tag(), 0, sealed, bytes, SealTrailer.TAG_BYTES);
        scatter(run(Cipher.DECRYPT_MODE, key, span, sealed, bytes + SealTrailer.TAG_BYTES), entry, span);
    }

    private byte[] run(int mode, SecretKey key, Span span, byte[] in, int bytes) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putInt(span.start())
                .putInt(span.end())
                .array();
        byte[] out = room(outScratch, span);
        try {
            cipher.init(mode, key, new GCMParameterSpec(8 * SealTrailer.TAG_BYTES, nonce));
            cipher.doFinal(in, 0, bytes, out, 0);
            return out;
        } catch (AEADBadTagException e) {
            throw new SealedBodyException("bodies of tenant " + span.tenantId()
                    + " were altered on disk, or encrypted with another key: replace this replica");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM refused a key or a nonce", e);
        }
    }

    private static byte[] room(byte[] scratch, Span span) {
        int bytes = span.end() - span.start() + SealTrailer.TAG_BYTES;
        return bytes <= scratch.length ? scratch : new byte[bytes];
    }

    private static int gather(ByteBuffer entry, Span span, byte[] target) {
        int bytes = 0;
        int at = span.start();
        while (at < span.end()) {
            int end = at + MessageFormat.sizeBytes(entry, at);
            if (end < at + MessageFormat.FIXED_BYTES || end > span.end()) {
                throw new SealedBodyException("the span at " + span.start() + " does not consist of whole messages");
            }
            int body = bodyPosition(entry, at, end);
            entry.get(at + CRC_AT, target, bytes, CRC_BYTES).get(body, target, bytes + CRC_BYTES, end - body);
            bytes += CRC_BYTES + end - body;
            at = end;
        }
        return bytes;
    }

    private static void scatter(byte[] source, ByteBuffer entry, Span span) {
        int bytes = 0;
        int at = span.start();
        while (at < span.end()) {
            int end = at + MessageFormat.sizeBytes(entry, at);
            int body = bodyPosition(entry, at, end);
            entry.put(at + CRC_AT, source, bytes, CRC_BYTES).put(body, source, bytes + CRC_BYTES, end - body);
            bytes += CRC_BYTES + end - body;
            at = end;
        }
    }

    /** A message whose fields exceed it has no body. It must not fail the entry, which other tenants share. */
    private static int bodyPosition(ByteBuffer entry, int at, int end) {
        try {
            int body = MessageFormat.bodyPosition(entry, at);
            return body < at + MessageFormat.FIXED_BYTES ? end : Math.min(body, end);
        } catch (IndexOutOfBoundsException malformed) {
            return end;
        }
    }
}
