package io.sluice.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stands in for interfaces of Vert.x by objects that have some of their methods; one that is missing says so when it is
 * called.
 */
final class Proxies {
    private static final ClassValue<Map<Method, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<Method, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private Proxies() {}

    /** @param target has public methods of the same names and parameters; what it lacks is refused */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    static <T> T of(Class<T> type, Object target) {
        Object proxy = Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> System.identityHashCode(self);
                    case "toString" -> "simulated " + type.getSimpleName();
                    default -> invoke(target, method, arguments);
                });
        return type.cast(proxy);
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return METHODS.get(target.getClass())
                    .computeIfAbsent(method, wanted -> find(target.getClass(), wanted))
                    .invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static Method find(Class<?> type, Method wanted) {
        try {
            Method own = type.getMethod(wanted.getName(), wanted.getParameterTypes());
            own.setAccessible(true);
            return own;
        } catch (NoSuchMethodException e) {
            throw new UnsupportedOperationException(
                    "not simulated: " + wanted.getName() + Arrays.toString(wanted.getParameterTypes()), e);
        }
    }
}
