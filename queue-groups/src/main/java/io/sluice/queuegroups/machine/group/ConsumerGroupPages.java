package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ConsumerGroupPage.Commit;
import io.sluice.queuegroups.api.ConsumerGroupPage.Row;
import io.sluice.queuegroups.api.presence.StoredConsumerGroup;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the presences that are consumer groups. Changes nothing. */
public final class ConsumerGroupPages {
    /** A page ends with the group that exceeds this much stored state, since the shard waits meanwhile. */
    private static final int MOST_BYTES = 512 << 10;

    private static final int ROW_BYTES = 512;

    private ConsumerGroupPages() {}

    public static ConsumerGroupPage of(GroupMachine group, ConsumerGroupPage.Query query) {
        if (query.onlyId().isEmpty()) {
            return page(group.presences(), query);
        }
        Presence only = group.presences().findConsumerGroup(ConsumerGroupEntries.clientId(query.onlyId()));
        Row row = only == null ? null : row(only, query.withOffsets());
        return row == null ? ConsumerGroupPage.EMPTY : new ConsumerGroupPage(List.of(row), "");
    }

    private static ConsumerGroupPage page(Presences presences, ConsumerGroupPage.Query query) {
        String prefix = ConsumerGroupEntries.CLIENT_ID_PREFIX;
        List<Row> rows = new ArrayList<>();
        String last = prefix + query.after();
        long bytes = 0;
        for (Presence next = presences.after(last); next != null; next = presences.after(last)) {
            if (rows.size() >= query.most() || bytes >= MOST_BYTES) {
                return new ConsumerGroupPage(rows, last.substring(prefix.length()));
            }
            Row row = row(next, query.withOffsets());
            if (row != null) {
                rows.add(row);
                bytes += row.id().length() + row.protocolType().length();
            }
            bytes += query.withOffsets() ? next.heapBytes() : ROW_BYTES;
            last = next.clientId;
        }
        return new ConsumerGroupPage(rows, "");
    }

    private static @Nullable Row row(Presence presence, boolean withOffsets) {
        StoredConsumerGroup stored = presence.asConsumerGroup();
        ConsumerGroupEntries.Head head = stored.head();
        if (head == null) {
            return null;
        }
        List<Commit> commits = !withOffsets
                ? List.of()
                : stored.offsets().stream()
                        .map(each -> new Commit(
                                each.queue(), each.partition(), each.topicId(), each.offset(), each.committedMs()))
                        .toList();
        return new Row(
                ConsumerGroupEntries.groupId(presence.clientId, stored.entries()),
                head.protocolType(),
                presence.client == null ? 0 : head.memberCount(),
                commits);
    }
}
