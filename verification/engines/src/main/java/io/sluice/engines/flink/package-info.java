/** The Flink job, which has a class path of its own. */
package io.sluice.engines.flink;
