package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.groups.Coordinators;
import io.sluice.tenantmanager.api.Directory;
import java.util.function.LongSupplier;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
/** What all connections of a node share. Safe for any thread. */
record RocketNode(Directory directory, QueueAdmin admin, RocketCluster cluster, Coordinators coordinators, LongSupplier nowMs) {}
