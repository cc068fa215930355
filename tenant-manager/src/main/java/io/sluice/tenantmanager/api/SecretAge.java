package io.sluice.tenantmanager.api;

/** Which secret of its API key a client has logged in with, while that key is being rotated. */
public enum SecretAge {
    /** The API key is not being rotated, or the client did not log in with an API key. */
    ONLY,
    /** The old secret. The connection is closed when that secret ends. */
    OLD,
    NEW
}
