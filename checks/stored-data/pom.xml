<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.16.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>concordat-stored-data</artifactId>
  <name>Concordat stored data</name>
  <description>Samples of what each release has stored, and the tests that open them with this build.</description>
  <properties>
    <test.module.excluded>${test.long}</test.module.excluded>
    <test.jvm.speed>${test.process.speed} -Xmn192m</test.jvm.speed>
    <!-- Much of the time of these tests is waiting for clusters. -->
    <forkCount>3</forkCount>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>
  <profiles>
    <profile>
      <!-- The project is also built without compiling any test; then the jar of the helpers does not exist. -->
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.concordat</groupId>
          <artifactId>concordat-cli</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.concordat</groupId>
          <artifactId>concordat-cli</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
