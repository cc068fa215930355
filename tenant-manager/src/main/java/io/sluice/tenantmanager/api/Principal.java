package io.sluice.tenantmanager.api;

/**
 * The identity of a session: a tenant's API key with its permissions. Immutable.
 *
 * @param tenantId never reused
 * @param tenant the tenant's name
 * @param keyName the name of the API key, which a rotation does not change; for a JWT or certificate, the name of the
 *     login rule
 * @param subject the subject of a JWT or certificate; empty for an API key
 */
public record Principal(long tenantId, String tenant, String keyName, Permissions permissions, String subject) {
    /** Creates the principal of an API key. */
    public Principal(long tenantId, String tenant, String keyName, Permissions permissions) {
        this(tenantId, tenant, keyName, permissions, "");
    }

    /** Returns the name under which the audit log and lists show this principal. */
    public String label() {
        return subject.isEmpty() ? keyName : keyName + " (" + subject + ")";
    }

    /** Returns this principal with access to the whole queue of MQTT topics; see {@link Permissions#withAllTopics}. */
    public Principal withAllTopics() {
        return new Principal(tenantId, tenant, keyName, permissions.withAllTopics(), subject);
    }
}
