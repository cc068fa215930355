package io.sluice.tenantmanager.api;

/**
 * The identity of a session: a tenant's key with its permissions. Immutable; safe for any thread.
 *
 * @param tenantId never reused
 * @param tenant the tenant's name
 * @param keyName name of the key that was shown, the same with each secret that the key has while it is rotated
 * @param permissions what it may do
 * @param subject the holder of a JWT or certificate, whose rule {@code keyName} then names; empty for a key
 */
public record Principal(long tenantId, String tenant, String keyName, Permissions permissions, String subject) {
    /** Of a key. */
    public Principal(long tenantId, String tenant, String keyName, Permissions permissions) {
        this(tenantId, tenant, keyName, permissions, "");
    }

    /** For the audit log and lists. */
    public String label() {
        return subject.isEmpty() ? keyName : keyName + " (" + subject + ")";
    }

    /** See {@link Permissions#withAllTopics}. */
    public Principal withAllTopics() {
        return new Principal(tenantId, tenant, keyName, permissions.withAllTopics(), subject);
    }
}
