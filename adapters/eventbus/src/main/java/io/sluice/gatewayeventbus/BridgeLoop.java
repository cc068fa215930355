package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.tenantmanager.api.Directory;
import java.security.SecureRandom;

/** What the connections of one event loop share. */
record BridgeLoop(LoopServices services, LinkMeters meters, Directory directory, SecureRandom random) {}
