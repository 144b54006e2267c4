using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>How examples are partitioned among devices. See <see cref="Partitions"/>.</summary>
public sealed record SimulationPartition
{
    /// <summary>The partitioning method.</summary>
    [Key("How examples are partitioned across devices.", Name = "type")]
    public PartitionKind Kind { get; init; }

    /// <summary>Shards per device, for <see cref="PartitionKind.Shards"/>.</summary>
    [Key(
        "Number of shards per device. The examples are sorted by class and then cut into shards.",
        For = "shards"
    )]
    [Range(1, 1_000)]
    public int Pieces { get; init; } = 2;

    /// <summary>α of <see cref="PartitionKind.Dirichlet"/>.</summary>
    [Key(
        "Dirichlet concentration; smaller values give each device fewer classes.",
        For = "dirichlet"
    )]
    [Range(0, 1_000_000, Above = true)]
    public double Concentration { get; init; } = 1;

    /// <summary>The column to group by, for <see cref="PartitionKind.Column"/>.</summary>
    [Key(
        "The column to partition by. Rows with the same value in this column go to the same device.",
        For = "column",
        Required = true
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Column { get; init; }
}
