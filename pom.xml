<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.concordat</groupId>
  <artifactId>concordat</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Concordat</name>
  <description>A consensus engine for the JVM: one state machine, replicated with Raft or PBFT.</description>
  <url>https://concordat.io</url>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Concordat authors</name>
      <url>https://concordat.io</url>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false">
    <url>https://concordat.io/source</url>
    <connection>scm:git:https://concordat.io/source</connection>
    <developerConnection>scm:git:https://concordat.io/source</developerConnection>
  </scm>
  <modules>
    <module>bom</module>
    <module>consensus-core</module>
    <module>records</module>
    <module>client</module>
    <module>engine</module>
    <module>raft</module>
    <module>pbft</module>
    <module>storage</module>
    <module>net</module>
    <module>services</module>
    <module>simulation</module>
    <module>remote</module>
    <module>node</module>
    <module>spring-boot-starter</module>
    <module>compatibility</module>
    <module>jepsen</module>
    <module>etcd</module>
    <module>cli</module>
    <module>examples</module>
    <module>acceptance</module>
    <module>release</module>
  </modules>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <netty.version>4.2.21.Final</netty.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <corretto.version>2.5.0</corretto.version>
    <protobuf.version>4.36.2</protobuf.version>
    <!-- Generated code runs with protobuf 3 and 4 only if it is generated and compiled with 3 (ADR "Shared libraries"). -->
    <protoc.version>3.21.12</protoc.version>
    <protobuf.compile.version>3.25.8</protobuf.compile.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <micrometer.version>1.18.1</micrometer.version>
    <tomlj.version>2.2.0</tomlj.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>2.23.0</jackson.version>
    <grpc.version>1.85.1</grpc.version>
    <gson.version>2.15.0</gson.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.12.10</nullaway.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <clojure.version>1.12.7</clojure.version>
    <archunit.version>1.4.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <!-- Histories recorded elsewhere, and the switch that rewrites text scripts, reach the tests through this. -->
    <test.jvm.arguments />
    <test.module.arguments />
    <!-- Tests and their node processes are too short for the optimizing compiler and for a concurrent collector. -->
    <test.process.speed>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</test.process.speed>
    <!-- A test JVM optimizes only hashes and signatures, which are several times slower otherwise. -->
    <test.jvm.speed>-XX:+UseSerialGC -Xmn192m -XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput "-XX:CompilerDirectivesFile=${maven.multiModuleProjectDirectory}/.mvn/test-compiler.json"</test.jvm.speed>
    <!-- Test JVMs do not verify the classes that they load. The processes of the program that tests start do. -->
    <test.verification>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.verification>
    <!-- What takes too long for every build is tagged "nightly"; the profile of that name runs it, and more "seeds". -->
    <test.groups />
    <test.nightly>false</test.nightly>
    <test.sizes />
    <!-- Error Prone's errors and NullAway fail every build. Its warnings take a minute; the profile "lint" computes them. -->
    <source.warnings>-XepDisableAllWarnings</source.warnings>
    <!-- A check visits all code even if it can find nothing. These are for libraries that the project does not use: Android,
         AutoValue, Dagger, Flogger, Guava, Guice, Joda, JUnit 3 and 4, Mockito, Truth, and Error Prone's own API and annotations. -->
    <foreign.checks>
      -Xep:ASTHelpersSuggestions:OFF -Xep:AndroidInjectionBeforeSuper:OFF
      -Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:AsyncCallableReturnsNull:OFF
      -Xep:AsyncFunctionReturnsNull:OFF -Xep:AutoValueBoxedValues:OFF -Xep:AutoValueBuilderDefaultsInConstructor:OFF
      -Xep:AutoValueConstructorOrderChecker:OFF -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF
      -Xep:AutoValueSubclassLeaked:OFF -Xep:BugPatternNaming:OFF -Xep:BundleDeserializationCast:OFF
      -Xep:CacheLoaderNull:OFF -Xep:ChainedAssertionLosesContext:OFF -Xep:CheckNotNullMultipleTimes:OFF
      -Xep:CloseableProvides:OFF -Xep:CompatibleWithAnnotationMisuse:OFF -Xep:CompileTimeConstant:OFF
      -Xep:DaggerProvidesNull:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotClaimAnnotations:OFF -Xep:DoNotMock:OFF
      -Xep:DoNotMockAutoValue:OFF -Xep:EmptySetMultibindingContributions:OFF -Xep:ExpensiveLenientFormatString:OFF
      -Xep:ExtendingJUnitAssert:OFF -Xep:FloatingPointAssertionWithinEpsilon:OFF -Xep:FloggerArgumentToString:OFF
      -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF
      -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF
      -Xep:ForOverride:OFF -Xep:FormatStringAnnotation:OFF -Xep:FragmentInjection:OFF -Xep:FragmentNotInstantiable:OFF
      -Xep:FutureTransformAsync:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF
      -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:GuiceAssistedInjectScoping:OFF
      -Xep:GuiceAssistedParameters:OFF -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF
      -Xep:IgnoredPureGetter:OFF -Xep:Immutable:OFF -Xep:IncompatibleArgumentType:OFF -Xep:IncompatibleModifiers:OFF
      -Xep:InjectInvalidTargetingOnScopingAnnotation:OFF -Xep:InjectMoreThanOneScopeAnnotationOnClass:OFF
      -Xep:InjectOnBugCheckers:OFF -Xep:InjectOnConstructorOfAbstractClass:OFF -Xep:InjectOnMemberAndConstructor:OFF
      -Xep:InjectScopeAnnotationOnInterfaceOrAbstractClass:OFF -Xep:InjectedConstructorAnnotations:OFF
      -Xep:InlineMeInliner:OFF -Xep:InlineMeValidator:OFF -Xep:IsLoggableTagLength:OFF
      -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF
      -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4EmptyMethods:OFF
      -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF
      -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitAssertSameCheck:OFF
      -Xep:JUnitIncompatibleType:OFF -Xep:JUnitParameterMethodNotFound:OFF -Xep:JavaxInjectOnAbstractMethod:OFF
      -Xep:JavaxInjectOnFinalField:OFF -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF
      -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF
      -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF
      -Xep:LenientFormatStringValidation:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF
      -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MisformattedTestData:OFF -Xep:MislabeledAndroidString:OFF
      -Xep:MisplacedScopeAnnotations:OFF -Xep:MissingRefasterAnnotation:OFF -Xep:MissingSuperCall:OFF
      -Xep:MissingTestCall:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF
      -Xep:MoreThanOneInjectableConstructor:OFF -Xep:MultimapKeys:OFF -Xep:NoCanIgnoreReturnValueOnClasses:OFF
      -Xep:NonFinalCompileTimeConstant:OFF -Xep:OverlappingQualifierAndScopeAnnotation:OFF
      -Xep:OverridesGuiceInjectableMethod:OFF -Xep:OverridesJavaxInjectableMethod:OFF
      -Xep:ParametersButNotParameterized:OFF -Xep:ParcelableCreator:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF
      -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:PreferInstanceofOverGetKind:OFF
      -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoTruthMixedDescriptors:OFF
      -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF
      -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RequiredModifiers:OFF -Xep:RestrictedApi:OFF
      -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RuleNotRun:OFF -Xep:RxReturnValueIgnored:OFF -Xep:ShouldHaveEvenArgs:OFF
      -Xep:StaticMockMember:OFF -Xep:SwigMemoryLeak:OFF -Xep:TestParametersNotInitialized:OFF
      -Xep:TheoryButNoTheories:OFF -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF
      -Xep:TreeToString:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF
      -Xep:TruthIncompatibleType:OFF -Xep:TypeEquals:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF
      -Xep:UnnecessaryQualifier:OFF -Xep:UseBinds:OFF -Xep:WakelockReleasedDangerously:OFF
      -Xep:WithSignatureDiscouraged:OFF
    </foreign.checks>
    <main.source.checks>-Xplugin:ErrorProne ${foreign.checks} ${source.warnings} -XepExcludedPaths:.*/target/generated-sources/.* -Xep:DefaultLocale:ERROR -Xep:DefaultCharset:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.concordat -XepOpt:NullAway:UnannotatedSubPackages=io.concordat.*[.]wire</main.source.checks>
    <!-- Error Prone starts anew for each compilation, which takes seconds. It checks the tests in the profile "lint". -->
    <test.source.checks>-proc:none</test.source.checks>
    <test.excluded.groups>nightly</test.excluded.groups>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-client-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-pbft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-net</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-services</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-jepsen</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-records</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.concordat</groupId>
        <artifactId>concordat-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.cryptools</groupId>
        <artifactId>AmazonCorrettoCryptoProvider</artifactId>
        <version>${corretto.version}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.tomlj</groupId>
        <artifactId>tomlj</artifactId>
        <version>${tomlj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.clojure</groupId>
        <artifactId>clojure</artifactId>
        <version>${clojure.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <rerunFailingTestsCount>0</rerunFailingTestsCount>
            <argLine>-Xmx1g -Dconcordat.nightly=${test.nightly} ${test.sizes} ${test.jvm.speed} ${test.verification} ${test.module.arguments} ${test.jvm.arguments}</argLine>
            <environmentVariables>
              <CONCORDAT_NODE_OPTIONS>-XX:+TieredCompilation ${test.process.speed}</CONCORDAT_NODE_OPTIONS>
              <LANG>C.UTF-8</LANG>
              <LC_ALL>C.UTF-8</LC_ALL>
              <XDG_STATE_HOME>${project.build.directory}/state</XDG_STATE_HOME>
            </environmentVariables>
            <!-- Tests must not depend on who runs them, nor reach that user's cluster. -->
            <excludedEnvironmentVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS,LANGUAGE,NO_COLOR,BASH_ENV,CDPATH,http_proxy,https_proxy,no_proxy,HTTP_PROXY,HTTPS_PROXY,NO_PROXY,CONCORDAT_ALLOW_READABLE_KEYS,CONCORDAT_CALLER_ENVIRONMENT,CONCORDAT_CALLER_LC_ALL,CONCORDAT_CLASSPATH,CONCORDAT_CLUSTER,CONCORDAT_JAVA_OPTIONS,CONCORDAT_KNOSSOS,CONCORDAT_PEERS,CONCORDAT_RUN,CONCORDAT_SECRET_FILE,CONCORDAT_SELF,CONCORDAT_SETTINGS,CONCORDAT_TRACE</excludedEnvironmentVariables>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.excluded.groups}</excludedGroups>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.3.1</version>
          <executions>
            <execution>
              <!-- Later than usual, so that "mvn package -DskipTests" stays quick. -->
              <phase>verify</phase>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.11.2</version>
          <configuration>
            <!-- Broken links and HTML fail the build. A comment is written where it says something. -->
            <doclint>all,-missing</doclint>
            <detectOfflineLinks>false</detectOfflineLinks>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <additionalJOptions>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
            </additionalJOptions>
          </configuration>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <!-- The newest for Maven 3.8. -->
          <version>3.10.3</version>
          <configuration>
            <protocVersion>${protoc.version}</protocVersion>
            <!-- A .proto file stands beside the Java code that owns it. -->
            <sourceDirectories>
              <sourceDirectory>${project.basedir}/src/main/java</sourceDirectory>
            </sourceDirectories>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>${main.source.checks}</arg>
            <!-- Otherwise each new shape of a concatenation generates classes when it first runs, which slows the start. -->
            <arg>-XDstringConcat=inline</arg>
            <arg>-Xmaxwarns</arg>
            <arg>1000</arg>
            <arg>-parameters</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Tests use internal packages and the tests of other modules. -->
              <useModulePath>false</useModulePath>
              <compilerArgs>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>${test.source.checks}</arg>
                <arg>-Xmaxwarns</arg>
                <arg>1000</arg>
                <arg>-parameters</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>2.46.1</version>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>2.74.0</version>
            </palantirJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>process-sources</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- They take minutes, so only "mvn install -DskipTests" and the profile "release" build them. -->
    <profile>
      <id>sources-and-javadoc</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Sources and Javadoc even with tests, and a bill of materials in CycloneDX: mvn install -Prelease -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.1</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeAggregateBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The benchmarks of cli run in the phase "verify" without tests, and must not wait for the Javadoc of any module. -->
    <profile>
      <id>jmh</id>
      <properties>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
      </properties>
    </profile>
    <!-- A quick answer: no Error Prone, no check of the format, and no tests with seeds, whole clusters or large files. -->
    <profile>
      <id>fast</id>
      <properties>
        <main.source.checks>-proc:none</main.source.checks>
        <spotless.check.skip>true</spotless.check.skip>
        <test.jvm.speed>${test.process.speed} -Xmn192m</test.jvm.speed>
        <test.excluded.groups>nightly | slow | seeds | process | tool | root</test.excluded.groups>
      </properties>
    </profile>
    <!-- .ci/run fails on new warnings. InlineMeSuggester would put Error Prone's annotations into the API. -->
    <profile>
      <id>lint</id>
      <properties>
        <source.warnings>-Xep:MissingSummary:OFF -Xep:EffectivelyPrivate:OFF -Xep:InlineMeSuggester:OFF -Xep:DefaultLocale:WARN</source.warnings>
        <test.source.checks>-Xplugin:ErrorProne ${foreign.checks} ${source.warnings} -Xep:NullAway:OFF</test.source.checks>
      </properties>
    </profile>
    <profile>
      <id>nightly</id>
      <properties>
        <test.groups>nightly | seeds</test.groups>
        <test.nightly>true</test.nightly>
        <test.jvm.speed />
        <test.process.speed />
        <test.sizes>-Dconcordat.fuzz=1000000 -Dconcordat.schedules=1000000 -Dconcordat.limiter.seconds=30 -Dconcordat.limiter.seeds=400 -Dconcordat.jepsen.short.seconds=70 -Dexamples.seeds=50</test.sizes>
        <test.excluded.groups />
      </properties>
    </profile>
  </profiles>
</project>
