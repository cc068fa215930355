package io.sluice.tenantmanager.service.inuse;

/**
 * One row of the {@link HarmTable}. For one field of a definition file, such as a queue's {@code ttlMs}, it states in
 * which direction a change can harm clients, what the harm is, and how {@code --safe} checks for it.
 *
 * @param name the field's name in a definition file
 */
record HarmRule(Scope scope, String name, Direction direction, Harm harm, Check check) {

    /** The part of a definition that has the field. */
    enum Scope {
        TENANT,
        LIMIT,
        LIMIT_RULE,
        API_KEY,
        GROUP,
        QUEUE,
        /** A label of a queue that an adapter or the gateway reads. */
        LABEL,
        EXCHANGE,
        BINDING,
        POLICY,
        POLICY_KEY
    }

    /** The changes of a value that can do harm. */
    enum Direction {
        NEVER("never"),
        LOWER("lower"),
        /** For a limit that may be absent, which an option expresses as 0. */
        TIGHTER("set or lower"),
        HIGHER("higher"),
        ON("on"),
        OFF("off"),
        TO_ZSTD("to zstd"),
        REPLACED("removed or replaced"),
        ANY("any change");

        final String label;

        Direction(String label) {
            this.label = label;
        }

        /** Returns whether a change of a queue option has this direction. The values are those of JSON. */
        boolean covers(Object before, Object after) {
            return !before.equals(after)
                    && switch (this) {
                        case NEVER -> false;
                        case LOWER -> (Long) after < (Long) before;
                        case TIGHTER -> (Long) after > 0 && ((Long) before == 0 || (Long) after < (Long) before);
                        case HIGHER -> (Long) after > (Long) before;
                        case ON -> after.equals(true);
                        case OFF -> after.equals(false);
                        case TO_ZSTD -> after.equals("zstd");
                        case REPLACED -> !before.equals("");
                        case ANY -> true;
                    };
        }
    }

    /** What a change in the harmful direction does. The label follows the change's description in a finding. */
    enum Harm {
        NONE("none"),
        DROPS("can drop stored messages"),
        DROPS_LATER("can drop later messages"),
        OVERFLOWS("can drop or reject later messages"),
        REJECTS("can reject clients"),
        THROTTLES("can throttle or reject clients"),
        DELAYS("can stop or delay deliveries"),
        FAILS("can turn messages into dead letters or duplicates"),
        DURABILITY("weakens durability"),
        ORDER("changes the order of deliveries"),
        DUPLICATES("weakens duplicate detection"),
        TIMESTAMPS("changes the timestamps of messages"),
        UNGUARDS("removes a protection"),
        REROUTES("reroutes messages");

        final String label;

        Harm(String label) {
            this.label = label;
        }
    }

    /** How a change in the harmful direction is judged. The manual has a section for each label. */
    enum Check {
        NONE("none"),
        /** The admin API rejects every change of the field. */
        FIXED("cannot change"),
        /** The package {@code forecast} counts what the change drops. */
        COUNTED("counted"),
        /** The field only selects or contains other fields, as a plan does. Their resulting values are judged. */
        EFFECT("by its effect"),
        /** The change is harmful if its object is in use. */
        IN_USE("in use"),
        /** The change only causes a warning. */
        WARNING("warning"),
        ROUTE("route"),
        AGE("message age"),
        LENGTH("queue length"),
        /** For a TTL or length limit that rises or is removed; see {@code Forwarding}. */
        FORWARDING("forwarding"),
        EXPIRY("expiry"),
        ACK_TIME("ack time"),
        MESSAGE_SIZE("message size"),
        TIMESTAMPS("timestamps"),
        BROKER("broker config"),
        RETRIES("retries"),
        RETRY_DELAY("retry delay"),
        DELAY("delay"),
        CONSUMERS("consumers"),
        MARKERS("markers"),
        /** See {@link NarrowedSubscriptions}. */
        MATCH("match"),
        USAGE("usage");

        final String label;

        Check(String label) {
            this.label = label;
        }
    }
}
