package io.sluice.tenantmanager.api;

import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Provides each tenant's <em>storage key</em>, with which the data shards encrypt its message bodies at rest. Never
 * blocks; safe for any thread.
 */
public interface StorageKeys {
    /** Whether new bodies are to be encrypted. */
    boolean isEnabled();

    /** Returns the tenant's storage key, or null if it has not been created yet or has been destroyed. */
    @Nullable
    SecretKey of(long tenantId);
}
