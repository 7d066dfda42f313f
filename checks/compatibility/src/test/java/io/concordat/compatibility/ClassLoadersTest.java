package io.concordat.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.internal.Protocols;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
@Tag("slow")
class ClassLoadersTest {
    @TempDir
    Path directory;

    /** The context class loader of the test sees the first copy, also while it calls the second. */
    @Test
    @SuppressWarnings("unchecked")
    void aRedeployedCopyTakesOverTheDirectoryWhenTheFirstHasClosedIt() throws Exception {
        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        Path home = directory.resolve("node-1");
        try (AutoCloseable copy = (AutoCloseable) new Isolated("")
                .loadClass(WebApplication.class.getName())
                .getConstructor()
                .newInstance()) {
            Function<Path, Long> second = (Function<Path, Long>) copy;
            try (WebApplication first = new WebApplication()) {
                assertThat(first.apply(home)).isEqualTo(1);
                assertThatThrownBy(() -> second.apply(home)).hasMessageContaining("DIRECTORY_IN_USE");
            }
            assertThat(second.apply(home)).isEqualTo(2);
        }
    }

    /** As the common pool in a fat jar. */
    @Test
    void aThreadWhoseLoaderSeesNoLibraryStartsANodeWhoseThreadsSeeTheProgram() throws Exception {
        FutureTask<Bytes> task = new FutureTask<>(() -> {
            assertThat(Protocols.names()).contains("raft", "pbft");
            assertThat(ServiceCatalog.onClassPath()
                            .mount(List.of("lock"), Limits.DEFAULTS)
                            .version())
                    .contains("lock");
            try (Node node =
                    Concordat.inMemory().host("finder", ResourceFinder::new).start()) {
                return node.group("finder")
                        .submit(Bytes.utf8("io/concordat/Concordat.class"))
                        .join()
                        .orThrow();
            }
        });
        Thread thread = new Thread(task);
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        thread.start();
        assertThat(task.get().toUtf8()).isEqualTo("found");
    }

    @Test
    void aMergedJarWithOneServiceFileHasBothProtocols() throws Exception {
        try (Isolated merged = new Isolated("")) {
            assertThat(merged.loadClass(Protocols.class.getName())
                            .getMethod("names")
                            .invoke(null))
                    .isEqualTo(Set.of("raft", "pbft"));
        }
    }

    @Test
    void anUnsuitableLibraryIsNamedWithItsJar() throws Exception {
        refused("com.google.protobuf.GeneratedMessageV3", "protobuf-java 3.19", "protobuf-java-");
        refused("org.bouncycastle.math.ec.rfc8032.Ed25519$PublicPoint", "1.73 or newer", "bcprov-jdk18on-");
    }

    private void refused(String missingClass, String... words) throws Exception {
        try (Isolated loader = new Isolated(missingClass)) {
            Object builder = loader.loadClass(Concordat.class.getName())
                    .getMethod("node", Path.class)
                    .invoke(null, directory);
            assertThatThrownBy(() -> builder.getClass().getMethod("start").invoke(builder))
                    .cause()
                    .hasMessageContainingAll(words);
        }
    }

    /** Shares only the JDK with the test. Like a merged jar, it has one resource of a name. */
    private static final class Isolated extends URLClassLoader {
        private final String missingClass;

        Isolated(String missingClass) throws IOException {
            super(ClassPath.urls(), getPlatformClassLoader());
            this.missingClass = missingClass;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missingClass)) {
                throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
        }

        @Override
        public Enumeration<URL> findResources(String name) {
            return Collections.enumeration(Stream.ofNullable(findResource(name)).toList());
        }
    }

    private static final class ResourceFinder implements StateMachine {
        @Override
        public void open(KeyedState state) {}

        @Override
        public Bytes apply(Command command) {
            ClassLoader context = Thread.currentThread().getContextClassLoader();
            return Bytes.utf8(context.getResource(command.bytes().toUtf8()) == null ? "missing" : "found");
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
