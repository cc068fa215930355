package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Opens a producer under a new epoch; an older connection of the name is fenced.
 *
 * <p>A producer belongs to the key that opened it first, or to the one that names that key as deleted; another one is
 * answered {@code ProducerOwned}. A name that starts with {@link #ANONYMOUS} is forgotten when its connection is gone.
 *
 * <p>Layout 1: {@code string name, string keyName, string deletedKeyName}.
 *
 * @param name unique in the group
 * @param keyName name of the client's key
 * @param deletedKeyName name of a deleted key, or empty
 */
public record OpenProducerCommand(String name, String keyName, String deletedKeyName) implements Payload {
    /** How the names of producers start that the gateway made up for clients without one. */
    public static final String ANONYMOUS = "~";

    public OpenProducerCommand(String name, String keyName) {
        this(name, keyName, "");
    }

    @Override
    public CommandType type() {
        return CommandType.OPEN_PRODUCER;
    }

    @Override
    public void write(PayloadWriter out) {
        out.string(name).string(keyName).string(deletedKeyName);
    }

    public static OpenProducerCommand read(PayloadReader in) {
        return in.whole(new OpenProducerCommand(in.string(), in.string(), in.string()));
    }
}
