package io.sluice.gatewaypulsar.wire;

/** The field numbers of a message's metadata. */
final class Metadata {
    static final int PRODUCER_NAME = 1;
    static final int SEQUENCE = 2;
    static final int PUBLISH_TIME = 3;
    static final int REPLICATED_FROM = 5;
    static final int COMPRESSION = 8;
    static final int PLAIN_SIZE = 9;
    static final int BATCH_COUNT = 11;
    static final int ENCRYPTION_KEYS = 13;
    static final int SCHEMA_VERSION = 16;
    static final int DELIVER_AT = 19;
    static final int MARKER = 20;
    static final int TRANSACTION_LOW = 22;
    static final int TRANSACTION_HIGH = 23;
    static final int CHUNK_COUNT = 27;
    static final int SCHEMA_ID = 32;

    /** In the metadata of a message within a batch. */
    static final int BODY_SIZE = 3;

    /** Of a message by itself. */
    static final Layout PLAIN = new Layout(
            /* properties= */ 4,
            /* key= */ 6,
            /* keyIsBase64= */ 17,
            /* orderingKey= */ 18,
            /* eventTime= */ 12,
            SEQUENCE,
            /* nullValue= */ 25,
            /* nullKey= */ 30);

    /** Of a message within a batch. */
    static final Layout BATCHED = new Layout(
            /* properties= */ 1,
            /* key= */ 2,
            /* keyIsBase64= */ 6,
            /* orderingKey= */ 7,
            /* eventTime= */ 5,
            /* sequence= */ 8,
            /* nullValue= */ 9,
            /* nullKey= */ 10);

    /** The fields that each message has of its own. */
    record Layout(
            int properties,
            int key,
            int keyIsBase64,
            int orderingKey,
            int eventTime,
            int sequence,
            int nullValue,
            int nullKey) {}

    private Metadata() {}
}
