package io.trivet.server.cli;

import io.trivet.server.cli.records.Terminal;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import picocli.CommandLine;

/** Creates what picocli needs. A command gets the terminal if its constructor takes one. */
record CommandFactory(Terminal terminal) implements CommandLine.IFactory {
    @Override
    public <K> K create(Class<K> type) throws Exception {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (Arrays.equals(constructor.getParameterTypes(), new Class<?>[] {Terminal.class})) {
                constructor.setAccessible(true);
                return type.cast(constructor.newInstance(terminal));
            }
        }
        return CommandLine.defaultFactory().create(type);
    }
}
