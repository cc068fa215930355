package io.sluice.config;

/** The settings of a {@link BrokerProtocol} whose nodes tell clients an address. Each is HOST, HOST:PORT or empty. */
public interface AdvertisedSettings extends PortSettings {
    /** Returns the setting for the port without TLS. */
    String advertisedAddress();

    /** Returns the setting for the port with TLS. */
    String tlsAdvertisedAddress();
}
