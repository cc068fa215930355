package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The room that one message needs in its queue. The message's bytes are not needed to check it. Immutable.
 *
 * @param messages 1, or 0 for a new value of an existing message key in a state queue
 * @param bytes by how much the message raises the bytes that count towards {@code maxBytes}
 * @param listIds the message lists of a topic that had no room for it; empty for other queue types
 */
public record RoomNeed(int messages, long bytes, List<Long> listIds) {

    /** Returns the least that the next message for the same lists needs, whose size is not known yet. */
    RoomNeed ofNextMessage(Queue queue) {
        return new RoomNeed(queue.definition().isState() ? 0 : 1, 0, listIds);
    }

    void write(StateWriter out) {
        out.varint(messages);
        out.varint(bytes);
        out.varint(listIds.size());
        listIds.forEach(out::varint);
    }

    static RoomNeed read(StateReader in) {
        int messages = (int) in.varint();
        long bytes = in.varint();
        List<Long> listIds = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            listIds.add(in.varint());
        }
        return new RoomNeed(messages, bytes, List.copyOf(listIds));
    }
}
