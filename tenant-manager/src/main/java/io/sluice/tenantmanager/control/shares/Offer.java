package io.sluice.tenantmanager.control.shares;

/**
 * A tenant's permission for one other tenant to copy one stream. Immutable.
 *
 * @param reader the name that the owner gave
 * @param readerId the first tenant that had this name since the offer was made; 0 while there was none. The owner must
 *     not learn which is the case
 * @param filter the message keys that the offer covers; see {@code KeyFilter}
 * @param history whether a link starts at the stream's first message, instead of at its end
 */
public record Offer(
        long id, SharedQueue stream, String reader, long readerId, String filter, boolean history, long createdMs) {
    public Offer withStream(SharedQueue renamed) {
        return new Offer(id, renamed, reader, readerId, filter, history, createdMs);
    }

    public Offer withReader(long tenantId) {
        return new Offer(id, stream, reader, tenantId, filter, history, createdMs);
    }

    public Offer withTerms(String otherFilter, boolean withHistory) {
        return new Offer(id, stream, reader, readerId, otherFilter, withHistory, createdMs);
    }

    public String describe() {
        return "offer of " + stream.address() + " to " + reader;
    }
}
