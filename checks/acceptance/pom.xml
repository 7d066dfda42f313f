<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.16.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>concordat-acceptance</artifactId>
  <name>Concordat acceptance</name>
  <description>Checks of the whole project: the gates of the build, the runner of planted bugs, and the drivers of scripts.</description>
  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>
  <!-- Not cli: its tests end last, and this module should be built while they run. -->
  <dependencies>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-jepsen</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-examples</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${jetcd.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
    </dependency>
  </dependencies>
</project>
