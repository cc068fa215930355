package io.sluice.log.raft;

import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import io.sluice.testsupport.Sleep;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/** The real disk, on which some work takes longer. */
final class SlowDisk {
    private SlowDisk() {}

    static FileLayer forcing(LongSupplier delayMs) {
        FileLayer disk = FileLayer.disk();
        return wrap(FileLayer.class, (proxy, method, args) -> {
            Object result = invoke(method, disk, args);
            return result instanceof LogFile file ? slow(file, delayMs) : result;
        });
    }

    /** The real disk, on which a segment is released only after a task has run. */
    static FileLayer releasingAfter(Callable<?> task) {
        FileLayer disk = FileLayer.disk();
        return wrap(FileLayer.class, (proxy, method, args) -> {
            if (method.getName().equals("rename") && args[0].toString().endsWith(".seg")) {
                task.call();
            }
            return invoke(method, disk, args);
        });
    }

    private static LogFile slow(LogFile file, LongSupplier delayMs) {
        return wrap(LogFile.class, (proxy, method, args) -> {
            if (method.getName().equals("force")) {
                Sleep.ms(delayMs.getAsLong(), "the disk is slow");
            }
            return invoke(method, file, args);
        });
    }

    private static <T> T wrap(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object invoke(java.lang.reflect.Method method, Object target, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
