package io.sluice.tenantmanager.api;

/** Which of its key's secrets a client has logged in with. */
public enum SecretAge {
    /** The key is not being rotated, or the client has used no key. */
    ONLY,
    /** The connection ends with this secret. */
    OLD,
    NEW
}
