package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.groups.members.GroupPhase;

/** One row in the response to ListGroups. */
public record GroupListing(String groupId, String protocolType, GroupPhase phase) {}
