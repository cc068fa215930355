package io.sluice.tenantmanager.control.tenants;

/** The messages, bytes and heap of a queue, group or subscription at its deletion, as its shards counted them. */
public record KeptContents(long messages, long bytes, long heapBytes) {
    public static final KeptContents NONE = new KeptContents(0, 0, 0);

    public KeptContents plus(KeptContents other) {
        return new KeptContents(messages + other.messages, bytes + other.bytes, heapBytes + other.heapBytes);
    }
}
