using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Federated;

/// <summary>How rounds are evaluated.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedEvaluationSpec")]
public sealed record FederatedEvaluationSpec
{
    /// <summary>The central dataset; null: none.</summary>
    [Id(0)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(1)]
    public string Split { get; init; } = "test";

    /// <summary>The number of rounds between central evaluations, 1 or more.</summary>
    [Id(2)]
    public int Every { get; init; } = 1;

    /// <summary>The number of rounds between on-device evaluations of the base weights before training; 0 means never.</summary>
    [Id(3)]
    public int DevicesEvery { get; init; }
}
