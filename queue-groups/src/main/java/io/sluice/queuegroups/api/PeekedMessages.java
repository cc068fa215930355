package io.sluice.queuegroups.api;

import java.util.List;

/** @param next place where to go on, 0 at the end; messages that were settled meanwhile are missing */
public record PeekedMessages(List<InspectedMessage> messages, long next) {}
