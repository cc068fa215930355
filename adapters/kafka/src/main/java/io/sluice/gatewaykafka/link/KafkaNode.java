package io.sluice.gatewaykafka.link;

import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.function.LongSupplier;

/**
 * The services that all handlers of a node share. Safe for any thread.
 *
 * @param nowMs the cluster's time
 */
public record KafkaNode(Directory directory, QueueAdmin admin, KafkaCluster cluster, LongSupplier nowMs) {}
