/** Runs engines that are built on Kafka against a node, and checks their results. Started by {@code run.sh}. */
package io.sluice.engines;
