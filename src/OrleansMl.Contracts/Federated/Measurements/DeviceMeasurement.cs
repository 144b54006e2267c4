using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Federated;

/// <summary>The sums that a device sends instead of a weight change. docs/reference/device-protocol.md gives their layout.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceMeasurement")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeviceMeasurement
{
    /// <summary>The name of the update's only tensor.</summary>
    public const string Tensor = "measurement";

    /// <summary>The number of sums.</summary>
    [Id(0)]
    public required int Length { get; init; }

    /// <summary>The largest number of examples that the device counts.</summary>
    [Id(1)]
    public required int MaxExamples { get; init; }

    /// <summary>In a statistics round, the columns of the training examples to count; otherwise null.</summary>
    [Id(2)]
    public IReadOnlyList<StatisticsColumn>? Columns { get; init; }

    /// <summary>In an evaluation round, how to score the held-out examples; otherwise null.</summary>
    [Id(3)]
    public DeviceScoring? Scoring { get; init; }

    /// <summary>The number of sums at the end that the device replaces: each becomes 1 if its counterpart among as many first sums is not 0.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Indicators { get; init; }
}
