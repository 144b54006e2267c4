namespace OrleansMl.Contracts.Federated;

/// <summary>Statistics of the training examples of the devices that took part in a statistics round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedStatistics")]
public sealed record FederatedStatistics
{
    /// <summary>The number of examples.</summary>
    [Id(0)]
    public required double Examples { get; init; }

    /// <summary>The half-width of the 95% interval that the privacy noise gives every count; 0 if the counts are exact.</summary>
    [Id(1)]
    public double CountMargin { get; init; }

    /// <summary>The columns, in the order of the job's definition.</summary>
    [Id(2)]
    public required IReadOnlyList<FederatedColumn> Columns { get; init; }

    /// <summary>The fewest devices that contributed to any count of a column that is not 0. It is 1 if privacy noise protects the counts.</summary>
    [Id(3)]
    public int MinDevices { get; init; }
}
