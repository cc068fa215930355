package io.sluice.tenantmanager.service;

/**
 * Something that a change does to messages or clients.
 *
 * @param drops whether messages are lost by it, so that the change needs {@code force}
 */
public record Consequence(String what, boolean drops) {}
