package io.sluice.tenantmanager.api;

import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The keys with which shards encrypt message bodies. Never blocks; safe for any thread. */
public interface StorageKeys {
    /** Whether new bodies are to be encrypted. */
    boolean isEnabled();

    /** Null if the tenant has none, yet or any more. */
    @Nullable
    SecretKey of(long tenantId);
}
