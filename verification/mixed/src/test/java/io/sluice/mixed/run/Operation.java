package io.sluice.mixed.run;

import io.vertx.core.json.JsonObject;

/**
 * One step of a run, as data: the name of a row of the table, and its arguments.
 *
 * <p>All rows share the arguments {@code tenant} (0 or 1), {@code key}, {@code node}, {@code group} and {@code queue}.
 */
public record Operation(String name, JsonObject arguments) {
    /** Stands for the operator's token in the argument {@code key}. */
    public static final String OPERATOR = "operator";
    /** Stands for a key of the other tenant. */
    public static final String STRANGER = "stranger";

    /** Reads what {@link #toString} wrote. */
    public static Operation parse(String line) {
        String[] parts = line.strip().split(" ", 2);
        return new Operation(parts[0], new JsonObject(parts[1]));
    }

    public Operation with(String argument, Object value) {
        return parse(name + " " + arguments.copy().put(argument, value).encode());
    }

    public int tenant() {
        return number("tenant");
    }

    public String key() {
        return text("key");
    }

    public int node() {
        return number("node");
    }

    public Target target() {
        return new Target(text("group"), text("queue"));
    }

    public String text(String argument) {
        return String.valueOf(arguments.getValue(argument, ""));
    }

    public int number(String argument) {
        return arguments.getInteger(argument, 0);
    }

    public boolean flag(String argument) {
        return arguments.getBoolean(argument, false);
    }

    public JsonObject object(String argument) {
        return arguments.getJsonObject(argument, new JsonObject());
    }

    @Override
    public String toString() {
        return name + " " + arguments.encode();
    }
}
