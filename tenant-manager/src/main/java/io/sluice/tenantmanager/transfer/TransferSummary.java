package io.sluice.tenantmanager.transfer;

import java.util.List;

/**
 * What an archive holds, for people.
 *
 * @param bytes of the messages, about
 * @param notes what was left out or changed
 */
public record TransferSummary(String tenant, int groups, int queues, long messages, long bytes, List<String> notes) {}
