namespace OrleansMl.Cases.Tests.Projects;

[CollectionDefinition(nameof(SharedProjectsSilo))]
public sealed class SharedProjectsSilo : ICollectionFixture<ProjectsSilo>;
