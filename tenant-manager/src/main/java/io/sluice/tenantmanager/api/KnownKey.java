package io.sluice.tenantmanager.api;

/**
 * The result of looking up a signing key by its access key id. A signing key is an API key with which clients of AWS
 * protocols or RocketMQ sign their requests. The lookup does not authenticate the client;
 * {@link Directory#authenticate} does.
 *
 * @param account the tenant's {@link TenantView#account}
 * @param group the queue group that is meant when the key's clients name a queue without a group
 */
public record KnownKey(Principal principal, String account, String group) {}
