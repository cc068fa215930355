package io.sluice.tenantmanager.api;

/**
 * A signing key, as found by its access key id. Finding it does not authenticate the client;
 * {@link Directory#authenticate} does.
 *
 * @param account the tenant's {@link TenantView#account}
 * @param group the key's home group, to which a queue name without a group refers
 */
public record KnownKey(Principal principal, String account, String group) {}
