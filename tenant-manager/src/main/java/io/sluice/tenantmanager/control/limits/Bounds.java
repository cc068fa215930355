package io.sluice.tenantmanager.control.limits;

/** Upper bounds of what the control shard holds; none of them can be configured, so that every replica agrees. */
public final class Bounds {
    public static final int TENANTS = 100_000;
    public static final int PLANS = 1_000;
    public static final int KEYS_PER_TENANT = 20_000;
    /** In its place until all nodes know device keys. */
    public static final int FEW_KEYS_PER_TENANT = 64;
    /** Beside those, so that an operator who looks inside takes no room from the tenant. */
    public static final int EXPIRING_KEYS_PER_TENANT = 16;

    public static final int DEVICE_KEYS_PER_TENANT = 100_000;
    /** Each change of their tenant decrypts their secrets. */
    public static final int SIGNING_KEYS_PER_TENANT = FEW_KEYS_PER_TENANT + EXPIRING_KEYS_PER_TENANT;

    public static final int GROUPS_PER_TENANT = 1_000;
    public static final int QUEUES_PER_TENANT = 10_000;
    public static final int OFFERS_PER_TENANT = 100;
    public static final int LINKS_PER_TENANT = 100;
    public static final int LABELS_PER_QUEUE = 100;
    public static final int LABEL_CHARS_PER_QUEUE = 32_768;
    public static final int LABEL_CHARS_PER_TENANT = 1_000_000;
    /** Of a queue's numbers; sums of a few do not overflow. */
    public static final long MAX_OPTION = 1_000_000_000_000_000L;

    /** Groups and queues together that one command may name; ids of one command have 16 bits. */
    public static final int DEFINITIONS_PER_COMMAND = 10_000;

    /** Certificates of nodes. A revocation is never forgotten. */
    public static final int REVOKED_CERTIFICATES = 10_000;

    /** Of operator and nodes; those of tenants' keys come on top. */
    public static final int AUDIT_RECORDS = 10_000;

    public static final int AUDIT_RECORDS_OF_TENANTS = 10_000;
    public static final int AUDIT_RECORDS_PER_TENANT = 100;
    public static final int AUDIT_TEXT_CHARS = 500;
    public static final int MAX_WEIGHT = 100;
    /** Bucket4j refuses more than one token a nanosecond. */
    public static final long MAX_RATE_PER_SECOND = 1_000_000_000L;

    public static final long MAX_BURST = 10_000_000_000L;

    /** Accounts have 12 digits and do not start with 0. */
    public static final long FIRST_ACCOUNT = 100_000_000_000L;

    public static final long LAST_ACCOUNT = 999_999_999_999L;

    private Bounds() {}
}
