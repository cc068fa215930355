package io.sluice.queuegroups.machine.history;

import io.sluice.queuegroups.machine.store.LiveRun;
import java.util.List;

/**
 * Consecutive messages of one list that the leader consolidates together, into one index page.
 *
 * @param start the position of the first message
 * @param end the position after the last message
 * @param scattered the messages that the leader must relocate before it creates the page, in the order of the list;
 *     empty if a relocation is not worthwhile, or the range is not pageable
 * @param pageable false if the runs must stay in the heap, because too many of them share entries with another
 *     list's index pages, or because they include a dead letter before format version 7
 */
public record ConsolidationRange(MessageListId list, long start, long end, List<LiveRun> scattered, boolean pageable) {}
