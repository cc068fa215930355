package io.sluice.tenantmanager.control.tenants;

/** The messages and bytes in a tenant's queues, as their shards counted them. */
public record TenantContents(long messages, long bytes) {
    public static final TenantContents NONE = new TenantContents(0, 0);

    public TenantContents plus(long moreMessages, long moreBytes) {
        return new TenantContents(messages + moreMessages, bytes + moreBytes);
    }
}
