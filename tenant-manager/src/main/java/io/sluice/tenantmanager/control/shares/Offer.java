package io.sluice.tenantmanager.control.shares;

/**
 * A permission from a stream's tenant (the <em>owner</em>) for one other tenant (the <em>reader</em>) to copy that
 * stream with a {@link Link}. Immutable.
 *
 * @param reader the reader's name, as the owner wrote it
 * @param readerId the id of the first tenant that has had this name since the offer was made; 0 while there was none.
 *     It is hidden from the owner, who must not learn which tenants exist
 * @param filter the message keys that may be copied; see {@code KeyFilter}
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
