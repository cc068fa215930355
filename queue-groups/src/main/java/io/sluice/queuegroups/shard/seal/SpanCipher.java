package io.sluice.queuegroups.shard.seal;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.shard.compress.BlockCodec;
import io.sluice.queuegroups.shard.seal.SealTrailer.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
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
 * pair of them repeats, whichever leader or restored copy of a cluster writes.
 *
 * <p>A compressed span has less ciphertext than room. Its checksums and bodies then hold {@code u32 length}, the
 * ciphertext, and zeros, which the compression of the entry removes. The length is part of the nonce, so it is
 * authenticated.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class SpanCipher {
    private static final int NONCE_BYTES = 12;
    private static final int CRC_BYTES = 4;
    private static final int CRC_AT = MessageFormat.FIXED_BYTES - CRC_BYTES;
    private static final int SCRATCH_BYTES = 24 << 10;

    private final byte[] inScratch = new byte[SCRATCH_BYTES];
    private final byte[] outScratch = new byte[SCRATCH_BYTES];
    private final BlockCodec codec = new BlockCodec();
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

    /**
     * Returns the span as it was sealed, with its tag.
     *
     * @param span is compressed if it asks for that, and if that saves enough
     */
    Span seal(ByteBuffer entry, Span span, SecretKey key) {
        byte[] plain = room(inScratch, span);
        int bytes = gather(entry, span, plain);
        byte[] block = span.compressed() ? codec.compress(plain, 0, bytes) : null;
        if (block == null) {
            byte[] sealed = run(Cipher.ENCRYPT_MODE, key, span, /* blockBytes= */ 0, plain, bytes);
            System.arraycopy(sealed, bytes, span.tag(), 0, SealTrailer.TAG_BYTES);
            scatter(sealed, entry, span);
            return new Span(span.tenantId(), span.start(), span.end(), /* compressed= */ false, span.tag());
        }
        byte[] sealed = run(Cipher.ENCRYPT_MODE, key, span, block.length, block, block.length);
        System.arraycopy(sealed, block.length, span.tag(), 0, SealTrailer.TAG_BYTES);
        ByteBuffer.wrap(plain).putInt(block.length).put(sealed, 0, block.length);
        Arrays.fill(plain, Integer.BYTES + block.length, bytes, (byte) 0);
        scatter(plain, entry, span);
        return span;
    }

    /** @throws SealedBodyException if the tag does not fit; the entry then stays as it is */
    void open(ByteBuffer entry, Span span, SecretKey key) {
        byte[] sealed = room(inScratch, span);
        int bytes = gather(entry, span, sealed);
        if (span.compressed()) {
            decryptAndDecompress(sealed, bytes, span, key);
            scatter(sealed, entry, span);
            return;
        }
        System.arraycopy(span.tag(), 0, sealed, bytes, SealTrailer.TAG_BYTES);
        scatter(
                run(Cipher.DECRYPT_MODE, key, span, /* blockBytes= */ 0, sealed, bytes + SealTrailer.TAG_BYTES),
                entry,
                span);
    }

    /** Replaces the first {@code bytes} of the gathered span with its plain checksums and bodies. */
    private void decryptAndDecompress(byte[] gathered, int bytes, Span span, SecretKey key) {
        int blockBytes = ByteBuffer.wrap(gathered).getInt();
        if (blockBytes <= 0 || blockBytes > bytes - Integer.BYTES) {
            throw altered(span);
        }
        System.arraycopy(gathered, Integer.BYTES, gathered, 0, blockBytes);
        System.arraycopy(span.tag(), 0, gathered, blockBytes, SealTrailer.TAG_BYTES);
        byte[] block = run(Cipher.DECRYPT_MODE, key, span, blockBytes, gathered, blockBytes + SealTrailer.TAG_BYTES);
        try {
            BlockCodec.decompress(Arrays.copyOf(block, blockBytes), gathered, 0, bytes);
        } catch (IOException e) {
            throw new SealedBodyException(
                    "bodies of tenant " + span.tenantId() + " cannot be decompressed: " + e.getMessage());
        }
    }

    private static SealedBodyException altered(Span span) {
        return new SealedBodyException("bodies of tenant " + span.tenantId()
                + " were altered on disk, or encrypted with another key: replace this replica");
    }

    /** @param blockBytes the length of the compressed bodies, or 0 if they are not compressed */
    private byte[] run(int mode, SecretKey key, Span span, int blockBytes, byte[] in, int bytes) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putInt(span.start())
                .putInt(span.end())
                .putInt(blockBytes)
                .array();
        byte[] out = room(outScratch, span);
        try {
            cipher.init(mode, key, new GCMParameterSpec(8 * SealTrailer.TAG_BYTES, nonce));
            cipher.doFinal(in, 0, bytes, out, 0);
            return out;
        } catch (AEADBadTagException e) {
            throw altered(span);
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
