<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.16.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>concordat-compatibility</artifactId>
  <name>Concordat compatibility tests</name>
  <description>Runs the other modules with the oldest libraries that they support, and in class loaders of their own.</description>
  <properties>
    <test.module.excluded>${test.long}</test.module.excluded>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Verification finds classes that do not fit an old library. -->
    <test.verification />
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- As Spring Boot 3.0 manages them. -->
    <spring-boot.version>3.0.13</spring-boot.version>
    <spring-integration.version>6.0.9</spring-integration.version>
    <netty.version>4.1.101.Final</netty.version>
    <micrometer.version>1.10.13</micrometer.version>
    <jackson.version>2.14.3</jackson.version>
    <slf4j.version>2.0.9</slf4j.version>
    <!-- As other libraries of such a program bring them. -->
    <protobuf.version>3.21.9</protobuf.version>
    <bouncycastle.version>1.73</bouncycastle.version>
    <commons-io.version>2.6</commons-io.version>
    <shedlock.version>5.0.1</shedlock.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>${spring-integration.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
