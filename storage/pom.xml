<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.16.0</version>
  </parent>
  <artifactId>concordat-storage</artifactId>
  <name>Concordat storage</name>
  <description>Keeps the log and the snapshots of a node on disk.</description>
  <properties>
    <!-- These tests do not depend on real time, so two processes may share the machine. -->
    <forkCount>2</forkCount>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <!-- For the HTTP port of "node". Declared there, it would be nearer to a program than the rest of Netty, and win alone
         against the program's version. Declared in "net", it would reach remote clients (checks/compatibility/README.md). -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- The program is also built without compiling any test; then this jar does not exist. -->
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.concordat</groupId>
          <artifactId>concordat-engine</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
