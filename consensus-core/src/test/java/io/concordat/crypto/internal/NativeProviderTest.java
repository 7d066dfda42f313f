package io.concordat.crypto.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeProviderTest {
    @Test
    void theLoaderOfTheProgramIsNeverUnloaded() {
        assertThat(NativeProvider.staysLoaded(ClassLoader.getSystemClassLoader()))
                .isTrue();
    }

    @Test
    void noSpellingOfOffTurnsNativeCodeOn() {
        assertThat(List.of("false", "FALSE", "off", "no", "0")).noneMatch(NativeProvider::turnsOn);
        assertThat(List.of("true", "True", "")).allMatch(NativeProvider::turnsOn);
    }

    @Test
    void anApplicationInAContainerLoadsNoNativeCode() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader application =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> copy = application.loadClass(NativeProvider.class.getName());

            assertThat(copy.getMethod("load").invoke(null)).isEqualTo(false);
        }
    }
}
