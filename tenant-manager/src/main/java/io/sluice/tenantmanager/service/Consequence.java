package io.sluice.tenantmanager.service;

/**
 * Something that a change does to messages or clients.
 *
 * @param drops whether it takes messages from their consumers, also if there is a way back
 * @param messages how many at most, or {@link #UNCOUNTED}
 * @param wayBack the command that undoes it, or empty
 */
public record Consequence(String what, boolean drops, long messages, String wayBack, boolean needsForce) {
    public static final long UNCOUNTED = -1;

    static Consequence note(String what) {
        return loss(what, 0);
    }

    /** Without messages it is only a note. */
    static Consequence loss(String what, long messages) {
        return new Consequence(what, messages != 0, messages, "", false);
    }

    /** It drops nothing, but breaks a promise of the queue. */
    static Consequence risk(String what) {
        return new Consequence(what, false, 0, "", true);
    }

    Consequence undoneBy(String command) {
        return new Consequence(what, drops, messages, command, needsForce);
    }

    Consequence needingForce() {
        return new Consequence(what, true, messages, wayBack, true);
    }

    static String several(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
