using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>Derives the files that a federated job's devices train with. They go into the scratch directory, each named by its hash.</summary>
public sealed record PackageJob : WorkerJob, IProduces<PackageOutcome>
{
    /// <summary>The version that the federated job starts from, or null with <see cref="Declared"/> alone.</summary>
    public StartInput? Start { get; init; }

    /// <summary>The first model of a federated job that lists its features; otherwise null.</summary>
    public DeclaredStart? Declared { get; init; }

    /// <summary>What the training graph computes for the strategy <c>newton</c>; null for gradients.</summary>
    public NewtonVariant? Newton { get; init; }

    /// <summary>Whether the start version's weights are still random.</summary>
    public bool IsUntrained { get; init; }

    /// <summary>The pretrained encoders of the model's inputs.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>The federated job's keys that say what is trained, as JSON; null if it has none.</summary>
    public string? Tuning { get; init; }

    /// <summary>The seed of new heads and adapters.</summary>
    public long Seed { get; init; }
}
