using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Identifies the files that a job's devices train with.</summary>
/// <param name="Start">The version that the job starts from, or null with <see cref="Declared"/> alone.</param>
/// <param name="Tuning">The result of <see cref="ModelTuning.ToJson"/>.</param>
/// <param name="Seed">The seed of new heads and adapters.</param>
public sealed record PackageRequest(ModelVersionId? Start, string? Tuning = null, long Seed = 0)
{
    /// <summary>The kind of the task that builds the files.</summary>
    public const string Kind = "device-package";

    /// <summary>The name of that task's JSON file that describes the others.</summary>
    public const string ResultFile = "package.json";

    /// <summary>The first model of a job that lists its features; otherwise null.</summary>
    public DeclaredStart? Declared { get; init; }

    /// <summary>What the training graph computes for the strategy <c>newton</c>; null for gradients.</summary>
    public NewtonVariant? Newton { get; init; }
}
