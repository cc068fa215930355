package io.sluice.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class ObservedTransportTest {
    /** A default method that a later Vert.x adds would compile, and bypass the native transport. */
    @Test
    void inheritsNoDefaultMethod() {
        assertThat(ObservedTransport.class.getMethods()).noneMatch(Method::isDefault);
    }
}
