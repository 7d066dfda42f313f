package io.concordat.crypto.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NativeProviderModuleTest {
    @Test
    void theProviderIsFoundOnTheModulePath() throws Exception {
        ModuleFinder finder = ModuleFinder.of(Arrays.stream(
                        System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> Files.exists(Path.of(entry, "module-info.class"))
                        || entry.matches(".*(AmazonCorretto|bcprov|protobuf|slf4j-api|jspecify)[^/\\\\]*\\.jar"))
                .map(Path::of)
                .toArray(Path[]::new));
        Configuration resolved = ModuleLayer.boot()
                .configuration()
                .resolve(finder, ModuleFinder.of(), Set.of("io.concordat.core", "com.amazon.corretto.crypto.provider"));
        ModuleLayer.Controller modules = ModuleLayer.defineModulesWithOneLoader(
                resolved, List.of(ModuleLayer.boot()), ClassLoader.getPlatformClassLoader());
        Class<?> type = modules.layer().findLoader("io.concordat.core").loadClass(NativeProvider.class.getName());
        modules.addOpens(type.getModule(), type.getPackageName(), getClass().getModule());

        // Loading a second copy would leave its thread and its native library in this JVM.
        Method isPresent = type.getDeclaredMethod("isPresent");
        isPresent.setAccessible(true);
        assertThat(isPresent.invoke(null)).isEqualTo(true);
    }
}
