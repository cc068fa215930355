package io.sluice.tenantmanager.control.tenants;

/** The size of a soft-deleted queue, group or subscription at its deletion, as its shards counted it. */
public record KeptContents(long messages, long bytes, long heapBytes) {
    public static final KeptContents NONE = new KeptContents(0, 0, 0);

    public KeptContents plus(KeptContents other) {
        return new KeptContents(messages + other.messages, bytes + other.bytes, heapBytes + other.heapBytes);
    }
}
