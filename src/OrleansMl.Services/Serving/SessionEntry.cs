using OrleansMl.Core.Inference;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Services.Serving;

/// <summary>The state of a version that is loading, loaded or failed on this silo. Guarded by the sessions' lock.</summary>
internal sealed class SessionEntry
{
    public Task<LoadedModel>? Load { get; set; }

    public LoadedModel? Model { get; set; }

    /// <summary>The memory charged to the version, reserved before loading.</summary>
    public long Bytes { get; set; }

    /// <summary>The weights that are charged once for all their versions, and are not part of <see cref="Bytes"/>.</summary>
    public SharedWeights? Shared { get; set; }

    /// <summary>The GPU whose budget is charged; null for the CPU's.</summary>
    public ServingGpu? Gpu { get; set; }

    public int Failures { get; set; }

    public DateTimeOffset RetryAt { get; set; }

    public string Error { get; set; } = "";
}
