using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Federated.Simulation;

/// <summary>How examples are dealt to devices, see <see cref="Partitions"/>.</summary>
public sealed record SimulationPartition
{
    /// <summary>The way.</summary>
    [Key("How examples are partitioned across devices.", Name = "type")]
    public PartitionKind Kind { get; init; }

    /// <summary>Of sorted examples for each device, with <see cref="PartitionKind.Shards"/>.</summary>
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

    /// <summary>The dataset's column of <see cref="PartitionKind.Column"/>.</summary>
    [Key(
        "The column to partition by. Rows with the same value in this column go to the same device.",
        For = "column",
        Required = true
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Column { get; init; }
}
