package io.sluice.client;

/**
 * The server's confirm that a message is on disk on a majority of its replicas.
 *
 * @param sequence the sequence number of the message within its producer
 */
public record Confirmation(long sequence) {}
