package io.sluice.protocol;

import java.util.Locale;

/** The form of a queue: the policy by which its messages are offered and released. A group's form is the default. */
public enum GroupForm implements Versioned {
    /** Competing consumers share one queue; a message is released when acked, expired or dead-lettered. */
    WORK(1, 1),
    /** Each subscription gets every message that matches its filter; released when all of them are done with it. */
    TOPIC(2, 1),
    /** As a topic, but messages have offsets and stay until retention ends, so they can be read again. */
    STREAM(3, 3),
    /** Keeps the newest message of each key. */
    STATE(4, 3);

    private final int wire;
    private final int since;

    GroupForm(int wire, int since) {
        this.wire = wire;
        this.since = since;
    }

    /** The number that stands for this form in the log, never reused. */
    public int wire() {
        return wire;
    }

    /** The {@link FormatVersion} from which on groups may have it. */
    @Override
    public int since() {
        return since;
    }

    /** The name used in the REST interface, for example {@code work}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** As {@link #label}. */
    @Override
    public String toString() {
        return label();
    }

    /** @throws IllegalArgumentException for a label that this release does not know */
    public static GroupForm ofLabel(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    /** @throws IllegalArgumentException for a number this release does not know */
    public static GroupForm ofWire(int wire) {
        for (GroupForm form : values()) {
            if (form.wire == wire) {
                return form;
            }
        }
        throw new IllegalArgumentException("unknown queue type " + wire);
    }
}
