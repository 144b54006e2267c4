namespace OrleansMl.Contracts.Models;

/// <summary>Whether a training run can start from a model version, and the parts that it can address.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.Trainability")]
public sealed record Trainability
{
    /// <summary>Whether <c>start_from</c> can name the version.</summary>
    [Id(0)]
    public required bool IsTrainable { get; init; }

    /// <summary>Why the version is not trainable, as a clause; null if it is trainable.</summary>
    [Id(1)]
    public string? Reason { get; init; }

    /// <summary>What is trained: <c>graph</c> (an ONNX graph), <c>network</c> (a configured network) or <c>trees</c>. Null if the version is not trainable.</summary>
    [Id(2)]
    public string? Kind { get; init; }

    /// <summary>The number of parameters, without running statistics; 0 for trees.</summary>
    [Id(3)]
    public long Parameters { get; init; }

    /// <summary>The parameter groups, at most 50. A longer prefix of a parameter's name also addresses a part.</summary>
    [Id(4)]
    public IReadOnlyList<ParameterGroup> Groups { get; init; } = [];

    /// <summary>How many smaller groups are not listed.</summary>
    [Id(5)]
    public int OmittedGroups { get; init; }
}
