package io.sluice.gatewaykafka.records;

/** The positions and bits in the header of a record batch. */
final class BatchLayout {
    static final int LENGTH_AT = 8;
    /** The length counts the bytes from here on. */
    static final int LEADER_EPOCH_AT = 12;

    static final int MAGIC_AT = 16;
    static final int CRC_AT = 17;
    /** The checksum covers the bytes from here on. */
    static final int ATTRIBUTES_AT = 21;

    static final int LAST_DELTA_AT = 23;
    static final int BASE_TIMESTAMP_AT = 27;
    static final int MAX_TIMESTAMP_AT = 35;
    static final int PRODUCER_AT = 43;
    static final int PRODUCER_EPOCH_AT = 51;
    static final int SEQUENCE_AT = 53;
    static final int COUNT_AT = 57;
    static final int HEADER_BYTES = 61;

    static final int MAGIC = 2;

    static final int CODEC_BITS = 7;
    static final int APPEND_TIME = 8;
    static final int TRANSACTIONAL = 16;
    static final int CONTROL = 32;

    static final int PLAIN = 0;
    static final int GZIP = 1;
    static final int SNAPPY = 2;
    static final int LZ4 = 3;
    static final int ZSTD = 4;

    private BatchLayout() {}
}
