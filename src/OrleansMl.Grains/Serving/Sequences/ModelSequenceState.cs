using OrleansMl.Contracts.Models;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>The persistent state of a sequence.</summary>
[GenerateSerializer]
[Alias("oml.ModelSequenceState")]
internal sealed record ModelSequenceState
{
    /// <summary>The model version that serves the whole sequence; null if there is no sequence.</summary>
    [Id(0)]
    public ModelVersionId? Version { get; init; }

    /// <summary>The number of requests applied.</summary>
    [Id(1)]
    public long Steps { get; init; }

    /// <summary>Whether the last request ended the sequence. The state then only serves retries.</summary>
    [Id(2)]
    public bool HasEnded { get; init; }

    [Id(3)]
    public IReadOnlyList<SequenceTensor> Tensors { get; init; } = [];

    /// <summary>The most recent requests that can be retried, oldest first.</summary>
    [Id(4)]
    public IReadOnlyList<AppliedStep> Answers { get; init; } = [];

    /// <summary>When the last call was applied.</summary>
    [Id(5)]
    public DateTimeOffset UsedAt { get; init; }

    /// <summary>The idle timeout.</summary>
    [Id(6)]
    public int IdleSeconds { get; init; }

    /// <summary>Returns when the sequence expires unless another request arrives.</summary>
    public DateTimeOffset ExpiresAt() => UsedAt.AddSeconds(IdleSeconds);

    /// <summary>Checks whether the sequence can accept another request.</summary>
    public bool Runs(DateTimeOffset now) => Version is not null && !HasEnded && now < ExpiresAt();
}
