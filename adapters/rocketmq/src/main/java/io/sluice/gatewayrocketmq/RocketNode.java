package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.groups.Coordinators;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.function.LongSupplier;

/** What all connections of a node share. Safe for any thread. */
record RocketNode(
        Directory directory, QueueAdmin admin, RocketCluster cluster, Coordinators coordinators, LongSupplier nowMs) {}
