using OrleansMl.Contracts.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>An applied request with its response, kept for retries.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AppliedStep")]
internal sealed record AppliedStep
{
    /// <summary>The position in the sequence, starting at 1.</summary>
    [Id(0)]
    public required long Step { get; init; }

    /// <summary>The request's ID, or its hash if it is long; null if it had none.</summary>
    [Id(1)]
    public string? RequestId { get; init; }

    /// <summary>The digest of the request's content.</summary>
    [Id(2)]
    public required string Digest { get; init; }

    [Id(3)]
    public required IReadOnlyList<InferenceTensor> Outputs { get; init; }
}
