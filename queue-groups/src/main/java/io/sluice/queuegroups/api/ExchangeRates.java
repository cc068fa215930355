package io.sluice.queuegroups.api;

import java.util.List;

/** The messages that passed some exchanges in the last seconds. Exchanges without any are left out. Immutable. */
public record ExchangeRates(List<Row> rows) {
    /** Asks for these exchanges of a group. */
    public record Query(long groupId, List<String> exchanges) {}

    /**
     * The messages of one exchange within {@code spanMs}.
     *
     * @param routed those that matched one of its bindings
     * @param unroutable those that matched none, also if an alternate exchange took them
     */
    public record Row(String exchange, long spanMs, long in, long routed, long unroutable) {}
}
