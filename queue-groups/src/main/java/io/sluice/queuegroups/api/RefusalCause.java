package io.sluice.queuegroups.api;

import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The causes of a shard's refusals that a gateway must distinguish although they share an error code.
 *
 * <p>The released formats carry only a code and a text between nodes. So these texts are part of the format, and never
 * change. Only the events that carry the texts decode them. All other code calls the event's {@code cause()}.
 */
public enum RefusalCause {
    NO_QUEUE("the queue does not exist"),
    TOO_NEW(ShardCommand.TOO_NEW),
    /** The shard accepted only the first messages of a PUBLISH, and the gateway must send the rest again. */
    SEND_THE_REST("selectors took all steps of this command; send the rest"),
    /** A batch repeats sequence numbers of a producer whose history was evicted. */
    EVICTED_PRODUCER("the idle producer was evicted, and these records may be stored already: create a new producer,"
            + " and send them again only if a duplicate does no harm"),
    /** The response to a retransmission. The shard has recorded the code of the first rejection, but not its cause. */
    REJECTED_BEFORE("rejected when it was first sent"),
    /** The heap account refused the command. Each {@link HeapUse} has its own text. */
    NO_HEAP(""),
    OTHER("");

    private static final String OF_SECTION = "the queue of section ";

    private static final Map<String, RefusalCause> BY_TEXT = new HashMap<>();
    private static final Map<String, String> ADVICE_BY_TEXT = new HashMap<>();

    static {
        List.of(NO_QUEUE, TOO_NEW, SEND_THE_REST, EVICTED_PRODUCER, REJECTED_BEFORE)
                .forEach(cause -> BY_TEXT.put(cause.text, cause));
        List.of(HeapUse.values()).forEach(use -> BY_TEXT.put(use.refusal(), NO_HEAP));
        List.of(HeapUse.values()).forEach(use -> ADVICE_BY_TEXT.put(use.refusal(), use.deletionAdvice()));
    }

    private final String text;

    RefusalCause(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /**
     * Returns the text of a refusal as users should see it. It differs for {@link #TOO_NEW} and {@link #NO_HEAP}, whose
     * texts between nodes lack a part of the remedy.
     */
    public static String explain(String text) {
        return of(text) == TOO_NEW
                ? "not all nodes of the queue group's shard allow this yet: " + FormatVersion.REMEDY
                : text + ADVICE_BY_TEXT.getOrDefault(text, "");
    }

    /** Returns the text that stands for {@link #NO_QUEUE} in one section of a transaction. */
    public static String noQueueOfSection(int number) {
        return OF_SECTION + number + " does not exist";
    }

    static RefusalCause of(String text) {
        return BY_TEXT.getOrDefault(text, text.startsWith(OF_SECTION) ? NO_QUEUE : OTHER);
    }
}
