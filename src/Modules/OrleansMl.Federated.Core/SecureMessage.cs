namespace OrleansMl.Federated.Core;

/// <summary>A device's message in one step of secure aggregation.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SecureMessage")]
public sealed record SecureMessage
{
    [Id(0)]
    public required string Job { get; init; }

    [Id(1)]
    public required int Round { get; init; }

    /// <summary>The leaf, whose devices form one masking group.</summary>
    [Id(2)]
    public required int Leaf { get; init; }

    /// <summary>The zero-based step number, in protocol order.</summary>
    [Id(3)]
    public required int Step { get; init; }

    [Id(4)]
    public required long Device { get; init; }

    /// <summary>The message as received.</summary>
    [Id(5)]
    public required ReadOnlyMemory<byte> Content { get; init; }
}
