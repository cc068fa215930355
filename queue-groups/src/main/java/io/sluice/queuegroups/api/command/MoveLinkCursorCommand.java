package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Moves a link's cursor without a message: over filtered, missed or skipped offsets. Fails with {@code CONFLICT} if the
 * cursor does not have the expected value.
 *
 * <p>Layout 6: a {@link LinkStep}.
 */
public record MoveLinkCursorCommand(LinkStep step) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.MOVE_LINK_CURSOR;
    }

    @Override
    public int layout() {
        return FormatFeature.SHARING.since();
    }

    @Override
    public void write(PayloadWriter out) {
        step.write(out);
    }

    public static MoveLinkCursorCommand read(PayloadReader in) {
        MoveLinkCursorCommand command = new MoveLinkCursorCommand(LinkStep.read(in));
        in.end();
        return command;
    }
}
