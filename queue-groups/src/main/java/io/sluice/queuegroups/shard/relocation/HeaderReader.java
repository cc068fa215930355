package io.sluice.queuegroups.shard.relocation;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Effect.LanesWanted.Stored;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.queue.LaneChooser;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads messages from the log for a queue that sorts its backlog by a header. Safe for any thread. */
public final class HeaderReader {
    private static final Logger LOG = LoggerFactory.getLogger(HeaderReader.class);

    private final Context context;
    private final Entries entries;
    private final Consumer<ShardCommand> propose;
    /** Ids of the queues whose question waits. The machine repeats a question until it has the answer. */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /** Log entries by their index. */
    @FunctionalInterface
    public interface Entries {
        EntryMessages read(long index) throws IOException;
    }

    public HeaderReader(Context context, Entries entries, Consumer<ShardCommand> propose) {
        this.context = context;
        this.entries = entries;
        this.propose = propose;
    }

    /** Questions are answered one at a time. */
    public void ask(long groupId, Effect.LanesWanted wanted) {
        if (asked.add(wanted.queueId())) {
            context.executeBlocking(() -> answer(wanted, entries))
                    .onComplete(done -> asked.remove(wanted.queueId()))
                    .onSuccess(answer -> propose.accept(answer.forGroup(wanted.tenantId(), groupId)))
                    .onFailure(e -> LOG.warn(
                            "headers of queue {} could not be read, will try again: {}",
                            wanted.queueId(),
                            e.toString()));
        }
    }

    /** Blocks. */
    public static SortLanesCommand answer(Effect.LanesWanted wanted, Entries entries) throws IOException {
        LaneChooser chooser = new LaneChooser(wanted.fairBy());
        long from = wanted.messages().firstKey();
        List<Integer> lanes = new ArrayList<>();
        EntryMessages entry = null;
        long index = 0;
        for (Map.Entry<Long, Stored> each : wanted.messages().entrySet()) {
            Stored range = each.getValue();
            entry = entry != null && index == range.index() ? entry : entries.read(range.index());
            index = range.index();
            while (from + lanes.size() < each.getKey()) {
                lanes.add(0);
            }
            ByteBuffer messages = entry.slice(range.firstOrdinal(), range.count());
            for (int at = 0; at < messages.limit(); at += 4 + messages.getInt(at)) {
                lanes.add(chooser.lane(messages, at));
            }
        }
        return new SortLanesCommand(wanted.queueId(), wanted.controlIndex(), from, lanes);
    }
}
