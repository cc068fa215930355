package io.sluice.queuegroups.api.command;

import java.util.ArrayList;
import java.util.List;

/**
 * Under which tags a client that reads several partitions was sent adjacent messages of one.
 *
 * <p>A list is {@code u32 count}, then for each {@code u64 firstTag, u32 count, u64 clientTag}.
 *
 * @param firstTag in the partition
 * @param clientTag of the first message
 */
public record ClientTags(long firstTag, int count, long clientTag) {
    /** Sums of tags and counts do not overflow below it. */
    public static final long MAX_TAG = Long.MAX_VALUE / 2;

    public long lastTag() {
        return firstTag + count - 1;
    }

    static void write(List<ClientTags> all, PayloadWriter out) {
        out.i32(all.size());
        all.forEach(each -> out.i64(each.firstTag).i32(each.count).i64(each.clientTag));
    }

    static List<ClientTags> read(PayloadReader in) {
        List<ClientTags> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            ClientTags read = new ClientTags(in.i64(), in.count(), in.i64());
            if (!read.isValid()) {
                throw in.malformed("tags " + read);
            }
            all.add(read);
        }
        return all;
    }

    public boolean isValid() {
        return count > 0 && Math.min(firstTag, clientTag) > 0 && Math.max(firstTag, clientTag) <= MAX_TAG;
    }
}
