/**
 * The core behind {@code Operations}: login, heartbeats, producers and consumers. Start with {@code Connection}. A
 * consumer resumes on any node (ADR 0031), and the classes {@code Merged…} join partitions (ADR 0163).
 */
@NullMarked
package io.sluice.gateway.session;

import org.jspecify.annotations.NullMarked;
