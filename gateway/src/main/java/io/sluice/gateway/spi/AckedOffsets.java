package io.sluice.gateway.spi;

import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Range;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of a stream that one call of {@link Operations#ackOffsets} acks. <em>Confined to:</em> one thread.
 *
 * @param cumulative whether nothing is acked if a range reaches beyond the end of the stream
 */
public record AckedOffsets(boolean cumulative, List<Range> ranges, List<Long> aliases) {
    /** The maximum number of ranges and aliases together. */
    public static final int MAX_COUNT = AckOffsetsCommand.MAX_COUNT;

    /** Creates one without messages. */
    public AckedOffsets(boolean cumulative) {
        this(cumulative, new ArrayList<>(1), new ArrayList<>(0));
    }

    /** Adds the offsets from {@code first}, which is positive, to {@code last}. */
    public void add(long first, long last) {
        ranges.add(new Range(first, last + 1));
    }

    /** Adds a scheduled message; see {@link io.sluice.gateway.spi.session.MessageAliases}. */
    public void addAlias(long alias) {
        aliases.add(alias);
    }

    public int count() {
        return ranges.size() + aliases.size();
    }

    /** Returns the command for the consumer with that sender number. Only the gateway's core calls it. */
    public AckOffsetsCommand toCommand(long consumer, int epoch) {
        return new AckOffsetsCommand(consumer, epoch, cumulative, ranges, aliases);
    }
}
