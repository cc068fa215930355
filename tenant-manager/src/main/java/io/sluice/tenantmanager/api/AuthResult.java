package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of {@link Directory#authenticate}: a client's login is either {@link Granted} or {@link Refused}. */
public sealed interface AuthResult {
    /**
     * A successful login.
     *
     * @param secretId identifies the secret of the API key that the client presented
     * @param keySeed a value that only nodes have. It is the same for all secrets of one API key, and differs between
     *     keys
     * @param external the validity of a login by JWT or certificate; null for an API key
     */
    record Granted(
            Principal principal,
            long secretId,
            String keySeed,
            @Nullable External external) implements AuthResult {
        /** Creates the result for an API key. */
        public Granted(Principal principal, long secretId, String keySeed) {
            this(principal, secretId, keySeed, null);
        }

        /** Returns the heap that a connection needs for this login, beyond what it needs for an API key. */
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
     * The validity of a login by JWT or certificate. No {@link TenantChange} announces the end of such a login, so its
     * connection must poll {@link #ended}. <em>Confined to:</em> its connection.
     */
    interface External {
        /** Returns the permissions, as they are written in the rule that matched. */
        List<String> permissions();

        /** Returns why the login is no longer valid, or null. It is cheap enough to call every second. */
        @Nullable
        String ended();

        /** Returns the time until the token or certificate expires. */
        long leftMs();

        /** Returns the heap that the claims of the token or certificate take. */
        long heapBytes();
    }
}
