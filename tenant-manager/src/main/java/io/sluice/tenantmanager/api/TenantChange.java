package io.sluice.tenantmanager.api;

/** A notification that a tenant has changed. Listeners read the new state from the {@link Directory}. */
public sealed interface TenantChange {
    long tenantId();

    /** Limits, weight, groups or queues were changed or added. */
    record Updated(long tenantId) implements TenantChange {}

    /** The tenant was suspended, so its sessions must be closed. */
    record Suspended(long tenantId) implements TenantChange {}

    /**
     * The tenant was deleted, so its sessions must be closed.
     *
     * @param name its former name. A new tenant may get the same name, but never the same id
     */
    record Deleted(long tenantId, String name) implements TenantChange {}

    /**
     * One secret of an API key is no longer valid. The sessions that logged in with it must be closed; those of the
     * key's other secret stay.
     *
     * @param secretId as in {@link AuthResult.Granted}
     */
    record SecretEnded(long tenantId, String keyName, long secretId) implements TenantChange {}

    /**
     * An API key was revoked, replaced, or given other permissions. Its sessions must be closed. If the key still
     * exists, its clients may log in again.
     */
    record KeyRevoked(long tenantId, String keyName) implements TenantChange {}
}
