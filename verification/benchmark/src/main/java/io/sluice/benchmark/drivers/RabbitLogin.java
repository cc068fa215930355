package io.sluice.benchmark.drivers;

import com.rabbitmq.client.ConnectionFactory;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;

/** Configures RabbitMQ's Java client without automatic recovery, so that the caller sees each lost connection. */
public final class RabbitLogin {
    private RabbitLogin() {}

    /** Returns a factory with a login. The caller supplies the address. */
    public static ConnectionFactory factory(String user, String password) {
        ConnectionFactory factory = withoutRecovery();
        factory.setUsername(user);
        factory.setPassword(password);
        return factory;
    }

    /** Returns a factory with the address, the login and the virtual host of an AMQP URL. */
    public static ConnectionFactory factory(String url) throws URISyntaxException, GeneralSecurityException {
        ConnectionFactory factory = withoutRecovery();
        factory.setUri(url);
        return factory;
    }

    private static ConnectionFactory withoutRecovery() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }
}
