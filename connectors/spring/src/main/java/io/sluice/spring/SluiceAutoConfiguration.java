package io.sluice.spring;

import io.sluice.client.ClientState;
import io.sluice.client.SluiceClient;
import java.util.List;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Makes client, template, listeners and health indicator. An application's own client or template replaces ours. */
@AutoConfiguration
@EnableConfigurationProperties(SluiceProperties.class)
public final class SluiceAutoConfiguration {
    @Bean
    ClientWatch sluiceClientListener() {
        return new ClientWatch();
    }

    @Bean
    @ConditionalOnMissingBean
    SluiceClient sluiceClient(SluiceProperties properties, ClientWatch watch) {
        return SluiceClient.connect(properties.options().listener(watch).build());
    }

    @Bean
    @ConditionalOnMissingBean
    SluiceTemplate sluiceTemplate(SluiceClient client, SluiceProperties properties, ApplicationContext context) {
        return new SluiceTemplate(client, properties.sendTimeout(), new BodyConverter(context));
    }

    @Bean
    static ListenerRegistry sluiceListeners(ApplicationContext context) {
        return new ListenerRegistry(context);
    }

    /** Nothing asks for a bean that only listens. */
    @Bean
    static LazyInitializationExcludeFilter sluiceListenersAreEager() {
        return (name, definition, type) -> !ListenerRegistry.listenersOf(type).isEmpty();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class WithHealth {
        @Bean
        @ConditionalOnEnabledHealthIndicator("sluice")
        HealthIndicator sluiceHealthIndicator(ClientWatch watch, ListenerRegistry listeners) {
            return () -> {
                ClientState state = watch.state();
                List<String> failed = listeners.failed();
                return (state == ClientState.CONNECTED && failed.isEmpty() ? Health.up() : Health.down())
                        .withDetail("connection", state)
                        .withDetail("failedListeners", failed)
                        .build();
            };
        }
    }
}
