package io.sluice.queuegroups.api;

import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The causes of a shard's refusal that a gateway tells apart within one error code.
 *
 * <p>The released formats carry only a code and a text between nodes. So these texts are part of the format and never
 * change. Only the events that carry them decode them, and all other code asks for their {@code cause()}.
 */
public enum RefusalCause {
    NO_QUEUE("the queue does not exist"),
    TOO_NEW(ShardCommand.TOO_NEW),
    /** The shard took only the start of a PUBLISH. */
    SEND_THE_REST("selectors took all steps of this command; send the rest"),
    /** The heap account refused. Each {@link HeapUse} has its own text. */
    NO_HEAP(""),
    OTHER("");

    private static final String OF_SECTION = "the queue of section ";

    private static final Map<String, RefusalCause> BY_TEXT = new HashMap<>();

    static {
        List.of(NO_QUEUE, TOO_NEW, SEND_THE_REST).forEach(cause -> BY_TEXT.put(cause.text, cause));
        List.of(HeapUse.values()).forEach(use -> BY_TEXT.put(use.refusal(), NO_HEAP));
    }

    private final String text;

    RefusalCause(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** A refusal as people should read it. The text of {@link #TOO_NEW} between nodes lacks a part of the remedy. */
    public static String explain(String text) {
        return of(text) == TOO_NEW
                ? "not all nodes of the queue group's shard allow this yet: " + FormatVersion.REMEDY
                : text;
    }

    /** The text of {@link #NO_QUEUE} in a transaction. */
    public static String noQueueOfSection(int number) {
        return OF_SECTION + number + " does not exist";
    }

    static RefusalCause of(String text) {
        return BY_TEXT.getOrDefault(text, text.startsWith(OF_SECTION) ? NO_QUEUE : OTHER);
    }
}
