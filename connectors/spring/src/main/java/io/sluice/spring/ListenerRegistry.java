package io.sluice.spring;

import io.sluice.client.Consumer;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Finds the listeners of beans, and runs them while the application runs. Safe for any thread. */
final class ListenerRegistry implements BeanPostProcessor, SmartLifecycle {
    private final ApplicationContext context;
    private final List<ListenerMethod> methods = new ArrayList<>();
    private final Map<Consumer, CompletableFuture<Void>> consumers = new ConcurrentHashMap<>();
    private volatile boolean running;

    ListenerRegistry(ApplicationContext context) {
        this.context = context;
    }

    static Map<Method, SluiceListener> listenersOf(Class<?> type) {
        MethodIntrospector.MetadataLookup<SluiceListener> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, SluiceListener.class);
        return MethodIntrospector.selectMethods(type, lookup);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        listenersOf(AopProxyUtils.ultimateTargetClass(bean))
                .forEach((method, settings) -> add(new ListenerMethod(bean, method, settings)));
        return bean;
    }

    private synchronized void add(ListenerMethod method) {
        methods.add(method);
        if (running) {
            subscribe(method);
        }
    }

    private void subscribe(ListenerMethod method) {
        method.subscribe(context).forEach(consumer -> consumers.put(consumer, consumer.ended()));
    }

    @Override
    public synchronized void start() {
        List.copyOf(methods).forEach(this::subscribe);
        running = true;
    }

    @Override
    public synchronized void stop() {
        running = false;
        consumers.keySet().forEach(Consumer::stop);
        consumers.keySet().forEach(Consumer::close);
        consumers.clear();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Consumers that the server has ended, for example with their queue. */
    List<String> failed() {
        return consumers.entrySet().stream()
                .filter(each -> each.getValue().isCompletedExceptionally())
                .map(each -> each.getKey().toString())
                .toList();
    }
}
