using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Scoring;

/// <summary>Places batch scoring and evaluation on compute slots.</summary>
/// <param name="loader">Null in a host without compute slots.</param>
public sealed class BulkCompute(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    TimeProvider time,
    ISlotModelLoader? loader = null
)
{
    /// <summary>Returns the accelerator to request from the pool: no GPU if no version can use one, and null if none can run on a slot.</summary>
    /// <param name="requested">The value of <c>compute.accelerator</c>, if any.</param>
    /// <exception cref="InvalidInputException">A GPU is required, but no version can use one.</exception>
    public async Task<string?> ChooseAsync(
        string? requested,
        IEnumerable<ModelVersionId> models,
        CancellationToken cancellationToken
    )
    {
        if (requested is null)
            return null;

        var versions = await FindAsync(models, cancellationToken);
        var onCpu = versions.Exists(version => version.Pipeline is null) ? Accelerators.Cpu : null;
        if (requested == Accelerators.Cpu)
            return onCpu;

        List<string> obstacles = [];
        foreach (var version in versions)
        {
            if (await FindGpuObstacleAsync(version, cancellationToken) is not { } obstacle)
                return requested;
            obstacles.Add($"{version.Id} cannot run on a GPU, because {obstacle}.");
        }

        return requested == Accelerators.Auto
            ? onCpu
            : throw new InvalidInputException(
                $"compute.accelerator: expected auto or cpu, got {requested}. {string.Join(' ', obstacles)}"
            );
    }

    /// <summary>Returns whether a job gets the calls and chunks of <see cref="LightJobs"/>.</summary>
    public async Task<bool> IsLightJobAsync(
        ModelVersionId model,
        long rows,
        CancellationToken cancellationToken
    )
    {
        if (rows < LightJobs.MinRows)
            return false;

        var versions = await GrainRetry.CallAsync(
            () => FindAsync([model], cancellationToken),
            time,
            cancellationToken
        );
        if (versions[0].Pipeline is not null || !LightJobs.HasLightInputs(versions[0].Signature))
            return false;

        using var file = await artifacts.AcquireAsync(versions[0].Onnx, cancellationToken);
        return new FileInfo(file.Path).Length <= LightJobs.MaxModelBytes;
    }

    /// <summary>Loads versions on an attempt's compute slot. Returns null if it has none, so that the serving silos run them.</summary>
    public async Task<ISlotModels?> LoadAsync<TDocument, TResult>(
        WorkContext<TDocument, TResult> work,
        IEnumerable<ModelVersionId> models,
        CancellationToken cancellationToken
    )
        where TDocument : class
        where TResult : class
    {
        if (
            loader is null
            || work.Slots is not [var slot, ..]
            || !Accelerators.All.Contains(Accelerators.OfSlot(slot))
        )
            return null;

        var versions = await GrainRetry.CallAsync(
            () => FindAsync(models, cancellationToken),
            time,
            cancellationToken
        );
        versions.RemoveAll(version => version.Pipeline is not null);
        return versions.Count == 0
            ? null
            : await loader.LoadAsync(slot, work.Id, work.Attempt, versions, cancellationToken);
    }

    private async Task<List<ModelVersionSnapshot>> FindAsync(
        IEnumerable<ModelVersionId> models,
        CancellationToken cancellationToken
    )
    {
        List<ModelVersionSnapshot> versions = [];
        foreach (var id in models.Distinct())
            versions.Add(
                await grains
                    .GetGrain<IModelGrain>(id.Name)
                    .GetVersionAsync(id.Version, cancellationToken)
                    ?? throw new NotFoundException($"Model version {id} was not found.")
            );
        return versions;
    }

    private async Task<string?> FindGpuObstacleAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Pipeline is not null)
            return "it is a pipeline";

        using var file = await artifacts.AcquireAsync(version.Onnx, cancellationToken);
        return await DedicatedThread.RunAsync(
            () =>
                InferenceGraph.TryRead(
                    () => File.OpenRead(file.Path),
                    version.Signature,
                    outputs: [],
                    out var obstacle
                )
                    is null
                    ? obstacle
                    : null,
            cancellationToken
        );
    }
}
