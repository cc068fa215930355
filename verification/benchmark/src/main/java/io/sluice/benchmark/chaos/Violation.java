package io.sluice.benchmark.chaos;

/**
 * Something that a cluster must never show.
 *
 * @param lane the producer and queue concerned, or -1
 * @param number of the message within its lane, or -1
 */
record Violation(Kind kind, int lane, int number, long timeUs, String text) {
    /** What can be wrong with a history. */
    enum Kind {
        LOST("confirmed, and never delivered"),
        DOUBLED("delivered twice without a raised delivery count"),
        REORDERED("out of order within its message key or producer"),
        GONE("returned, or unacked at a consumer that died, and never delivered again"),
        LATE("returned, or unacked at a consumer that died, and delivered again too late"),
        ACKED_AGAIN("delivered again after its ack was applied"),
        SHARED("unacked at two consumers at once, or its message key was"),
        WRONG_TENANT("delivered to a tenant or queue that it was not published to"),
        INVENTED("never published, refused, or with another body than it was published with"),
        CONFIRMED_WITHOUT_MAJORITY("published and confirmed while no majority was there"),
        SECOND_OUTCOME("reported with two outcomes"),
        STUCK("no progress during a partial fault, or after everything was healed"),
        SLOW("clients waited longer for confirms or deliveries than a fault may make them"),
        FLAPPING("a leader changed, or a node was not ready, although all nodes had the same fault"),
        ERRORS("logged as an error by a node, and explained by no fault"),
        BROKEN("the cluster did not do what was asked of it");

        private final String meaning;

        Kind(String meaning) {
            this.meaning = meaning;
        }

        String meaning() {
            return meaning;
        }
    }

    boolean isAboutAMessage() {
        return lane >= 0 && number >= 0;
    }
}
