package io.sluice.tenantmanager.control.limits;

/**
 * The fixed limits on what the control shard stores, such as the number of tenants. They apply whatever a tenant's
 * quotas are. None is configurable, because all replicas must accept and refuse the same commands.
 */
public final class Bounds {
    public static final int TENANTS = 100_000;
    public static final int PLANS = 1_000;
    public static final int KEYS_PER_TENANT = 20_000;
    /** Applies instead of {@link #KEYS_PER_TENANT} until the cluster enables {@code DEVICE_KEYS}. */
    public static final int FEW_KEYS_PER_TENANT = 64;
    /**
     * Expiring keys are counted separately, so that an operator's temporary access does not use up the tenant's keys.
     */
    public static final int EXPIRING_KEYS_PER_TENANT = 16;

    public static final int DEVICE_KEYS_PER_TENANT = 100_000;
    /** This limit is low, because each change of a tenant decrypts the secrets of its signing keys. */
    public static final int SIGNING_KEYS_PER_TENANT = FEW_KEYS_PER_TENANT + EXPIRING_KEYS_PER_TENANT;

    public static final int GROUPS_PER_TENANT = 1_000;
    public static final int QUEUES_PER_TENANT = 10_000;
    public static final int OFFERS_PER_TENANT = 100;
    public static final int LINKS_PER_TENANT = 100;
    public static final int LABELS_PER_QUEUE = 100;
    public static final int LABEL_CHARS_PER_QUEUE = 32_768;
    public static final int LABEL_CHARS_PER_TENANT = 1_000_000;
    /** The maximum of a numeric queue option, so that the sum of a few such values cannot overflow. */
    public static final long MAX_OPTION = 1_000_000_000_000_000L;

    /** The maximum of groups and queues together in one command. A command numbers its ids with 16 bits. */
    public static final int DEFINITIONS_PER_COMMAND = 10_000;

    /** The maximum of revoked node certificates. A revocation is never removed. */
    public static final int REVOKED_CERTIFICATES = 10_000;

    /** The maximum of audit records of operators and nodes. Those of tenants' API keys are counted separately. */
    public static final int AUDIT_RECORDS = 10_000;

    public static final int AUDIT_RECORDS_OF_TENANTS = 10_000;
    public static final int AUDIT_RECORDS_PER_TENANT = 100;
    public static final int AUDIT_TEXT_CHARS = 500;
    public static final int MAX_WEIGHT = 100;
    /** Bucket4j refuses more than one token a nanosecond. */
    public static final long MAX_RATE_PER_SECOND = 1_000_000_000L;

    public static final long MAX_BURST = 10_000_000_000L;

    /** The lowest account number. These name tenants to AWS clients, have 12 digits and do not start with 0. */
    public static final long FIRST_ACCOUNT = 100_000_000_000L;

    public static final long LAST_ACCOUNT = 999_999_999_999L;

    private Bounds() {}
}
