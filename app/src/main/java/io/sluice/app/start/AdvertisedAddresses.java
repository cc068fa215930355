package io.sluice.app.start;

import io.sluice.config.AdvertisedSettings;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;

/** The {@code host:port} that clients of one protocol are told for each port; empty if it is closed. Immutable. */
public record AdvertisedAddresses(String plain, String tls) {
    public static final AdvertisedAddresses NONE = new AdvertisedAddresses("", "");

    /**
     * @param protocol one with {@link AdvertisedSettings}
     * @param namedPorts the bound port of a name; 0 until it is known
     */
    public static AdvertisedAddresses of(
            BrokerProtocol protocol, SluiceConfig config, ToIntFunction<String> namedPorts) {
        AdvertisedSettings settings = (AdvertisedSettings) protocol.settings(config);
        String host = Endpoints.toldHost(config.gateway());
        return new AdvertisedAddresses(
                address(settings.port(), namedPorts.applyAsInt(protocol.scheme()), settings.advertisedAddress(), host),
                address(
                        settings.tlsPort(),
                        namedPorts.applyAsInt(protocol.tlsScheme()),
                        settings.tlsAdvertisedAddress(),
                        host));
    }

    /** Whether other machines can connect, but are then told a loopback address that nobody has set. */
    public static boolean areGuessed(BrokerProtocol protocol, SluiceConfig config) {
        if (!(protocol.settings(config) instanceof AdvertisedSettings settings)) {
            return false;
        }
        AdvertisedAddresses told = of(protocol, config, name -> 0);
        return config.gateway().advertisedHost().isEmpty()
                && Endpoints.isAny(config.gateway().host())
                && ((!told.plain.isEmpty() && settings.advertisedAddress().isEmpty())
                        || (!told.tls.isEmpty()
                                && settings.tlsAdvertisedAddress().isEmpty()));
    }

    private static String address(String setting, int boundPort, String advertised, String host) {
        OptionalInt configured = SluiceConfig.portNumber(setting);
        if (configured.isEmpty()) {
            return "";
        }
        int port = boundPort == 0 ? configured.getAsInt() : boundPort;
        if (advertised.isEmpty()) {
            return Endpoints.address(host, port);
        }
        return advertised.matches(".*:\\d+") ? advertised : advertised + ":" + port;
    }
}
