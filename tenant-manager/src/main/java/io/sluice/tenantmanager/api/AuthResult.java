package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of authentication. */
public sealed interface AuthResult {
    /**
     * @param secretId which of the key's secrets was shown
     * @param keySeed known to nodes only: the same for each secret of the key, another one for any other key
     * @param external null for a key
     */
    record Granted(
            Principal principal,
            long secretId,
            String keySeed,
            @Nullable External external) implements AuthResult {
        /** For a key. */
        public Granted(Principal principal, long secretId, String keySeed) {
            this(principal, secretId, keySeed, null);
        }

        /** What a connection holds for this login beyond what it holds for a key. */
        public long heapBytes() {
            return external == null ? 0 : external.heapBytes();
        }

        @Override
        public String toString() {
            return "Granted[" + principal + "]";
        }
    }

    record Refused(ErrorCode code, String message) implements AuthResult {}

    /**
     * A login by JWT or certificate. No {@link TenantChange} tells of its end. <em>Confined to:</em> its connection.
     */
    interface External {
        /** As its rule writes them. */
        List<String> permissions();

        /** Why it is not valid any more, or null. Cheap enough to ask every second. */
        @Nullable
        String ended();

        /** Until the token or certificate expires. */
        long leftMs();

        /** What it holds of the token or certificate. */
        long heapBytes();
    }
}
