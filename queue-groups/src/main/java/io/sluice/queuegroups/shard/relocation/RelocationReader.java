package io.sluice.queuegroups.shard.relocation;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads live messages from the log and makes RELOCATE commands of them, each for one queue and of bounded size.
 * From format version 3 on, a run that lies within one of an earlier queue shares its copy.
 *
 * <p>Use once.
 */
final class RelocationReader implements StoredMessageReader.Receiver {

    /** Bounds the work of one command. */
    private static final int MAX_OTHER_QUEUES = 256;

    private final List<LiveRun> runs;
    private final int maxCommandBytes;
    private final int version;
    private final List<Draft> drafts = new ArrayList<>();
    private final TreeMap<Long, Copy> copiesByPlace = new TreeMap<>();

    /** One command. @param first names its queue */
    private record Draft(
            LiveRun first, List<MessageRange> moves, ByteArrayOutputStream bodies, Set<Long> otherQueueIds) {

        ShardCommand command() {
            return new RelocateCommand(
                            first.queueId(), moves, ByteBuffer.wrap(bodies.toByteArray()), List.copyOf(otherQueueIds))
                    .forGroup(first.tenantId(), first.groupId());
        }
    }

    private record Copy(long endPlace, Draft draft) {}

    /**
     * @param runs per queue sorted by index and ordinal, as {@code GroupQueries.liveRuns} answers them
     * @param version the format version in force in the shard
     */
    RelocationReader(List<LiveRun> runs, int maxCommandBytes, int version) {
        this.runs = runs;
        this.maxCommandBytes = maxCommandBytes;
        this.version = version;
    }

    /** Completes on any thread. */
    Future<List<ShardCommand>> read(StoredMessageReader reader) {
        List<Wanted> wanted = runs.stream()
                .map(run -> new Wanted(run.tenantId(), run.index(), run.firstOrdinal(), run.count()))
                .toList();
        return reader.read(wanted, Mode.UNCOUNTED, this)
                .map(done -> drafts.stream().map(Draft::command).toList());
    }

    @Override
    public boolean skips(int at) {
        return FormatFeature.SHARED_RELOCATION.isIn(version) && share(runs.get(at));
    }

    @Override
    public boolean take(int at, @Nullable ByteBuffer messages) {
        if (messages != null) {
            add(runs.get(at), messages);
        }
        return true;
    }

    /** Adds the run's queue to a command that has all its messages. Returns false if there is none. */
    private boolean share(LiveRun run) {
        long place = MessageRange.place(run.index(), run.firstOrdinal());
        Map.Entry<Long, Copy> copy = copiesByPlace.floorEntry(place);
        if (copy == null || copy.getValue().endPlace < place + run.count()) {
            return false;
        }
        Draft draft = copy.getValue().draft;
        if (draft.first.groupId() == run.groupId() && draft.otherQueueIds.size() < MAX_OTHER_QUEUES) {
            draft.otherQueueIds.add(run.queueId());
            return true;
        }
        return false;
    }

    private void add(LiveRun run, ByteBuffer messages) {
        Draft draft = drafts.isEmpty() ? null : drafts.get(drafts.size() - 1);
        if (draft == null
                || draft.first.queueId() != run.queueId()
                || draft.first.groupId() != run.groupId()
                || draft.bodies.size() + messages.remaining() > maxCommandBytes) {
            draft = new Draft(run, new ArrayList<>(), new ByteArrayOutputStream(), new TreeSet<>());
            drafts.add(draft);
        }
        MessageRange range = new MessageRange(run.index(), run.firstOrdinal(), run.count());
        byte[] bytes = new byte[messages.remaining()];
        messages.get(bytes);
        draft.moves.add(range);
        draft.bodies.writeBytes(bytes);
        copiesByPlace.put(range.place(), new Copy(range.place() + range.count(), draft));
    }
}
