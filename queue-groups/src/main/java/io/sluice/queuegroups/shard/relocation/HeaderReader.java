package io.sluice.queuegroups.shard.relocation;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.machine.queue.messages.LaneChooser;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads messages from the log for a queue that sorts its backlog by a header. Safe for any thread. */
public final class HeaderReader {
    private static final Logger LOG = LoggerFactory.getLogger(HeaderReader.class);

    private final StoredMessageReader reader;
    private final Consumer<ShardCommand> propose;
    /**
     * The ids of the queues whose request for lanes is being served. The machine repeats a request until it has the
     * response.
     */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    public HeaderReader(StoredMessageReader reader, Consumer<ShardCommand> propose) {
        this.reader = reader;
        this.propose = propose;
    }

    public void ask(long groupId, Effect.LanesWanted wanted) {
        if (asked.add(wanted.queueId())) {
            answer(wanted, reader)
                    .onComplete(done -> asked.remove(wanted.queueId()))
                    .onSuccess(response -> propose.accept(response.forGroup(wanted.tenantId(), groupId)))
                    .onFailure(e -> LOG.warn(
                            "headers of queue {} could not be read, will try again: {}. The queue needs"
                                    + " them for its option fairBy. If this continues, check the disk",
                            wanted.queueId(),
                            e.toString()));
        }
    }

    public static Future<SortLanesCommand> answer(Effect.LanesWanted wanted, StoredMessageReader reader) {
        LaneChooser chooser = new LaneChooser(wanted.fairBy());
        List<Long> positions = List.copyOf(wanted.messages().keySet());
        List<Wanted> ranges = wanted.messages().values().stream()
                .map(range -> new Wanted(wanted.tenantId(), range.index(), range.firstOrdinal(), range.count()))
                .toList();
        List<Integer> lanes = new ArrayList<>();
        return reader.read(ranges, Mode.COUNTED, (range, read) -> {
                    while (positions.get(0) + lanes.size() < positions.get(range)) {
                        lanes.add(0);
                    }
                    ByteBuffer messages = StoredMessageReader.required(read);
                    for (int at = 0; at < messages.limit(); at += 4 + messages.getInt(at)) {
                        lanes.add(chooser.lane(messages, at));
                    }
                    return true;
                })
                .map(done -> new SortLanesCommand(wanted.queueId(), wanted.controlIndex(), positions.get(0), lanes));
    }
}
