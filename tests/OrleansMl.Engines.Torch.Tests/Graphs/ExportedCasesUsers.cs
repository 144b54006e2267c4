namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>The test classes that share one export of the parity cases.</summary>
[CollectionDefinition]
public sealed class ExportedCasesUsers : ICollectionFixture<ExportedCases>;
