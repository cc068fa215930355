package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes the next check of overdue prepared messages in a home group, which a query has found. The response is a number
 * whose bit n is set if the sender has got the check of message n. A message that has had all its checks is parked.
 *
 * <p>Layout 6: {@code u8 count}, then {@code u64 queueId, u8 checkCount, string id} for each message.
 */
public record CheckPreparedCommand(List<Overdue> messages) implements Payload {
    /** Each message needs one bit of the response. The next check gets any further messages. */
    public static final int MAX_COUNT = 60;

    /** @param checkCount as the query has found it. If another check has happened since, this one does not */
    public record Overdue(long queueId, int checkCount, String id) {}

    @Override
    public CommandType type() {
        return CommandType.CHECK_PREPARED;
    }

    @Override
    public int layout() {
        return FormatFeature.DEFERRED_MESSAGES.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.u8(messages.size());
        messages.forEach(each -> out.i64(each.queueId).u8(each.checkCount).string(each.id));
    }

    public static CheckPreparedCommand read(PayloadReader in) {
        int count = in.u8();
        if (count > MAX_COUNT) {
            throw in.malformed(count + " messages");
        }
        List<Overdue> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(new Overdue(in.i64(), in.u8(), in.string()));
        }
        in.end();
        return new CheckPreparedCommand(messages);
    }
}
