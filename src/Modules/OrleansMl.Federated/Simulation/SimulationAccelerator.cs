using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Work;

namespace OrleansMl.Federated.Simulation;

/// <summary>Keeps a simulation off GPU slots that it could not use.</summary>
internal sealed class SimulationAccelerator(ILocalArtifacts artifacts)
{
    /// <summary>Returns the accelerator to request from the pool.</summary>
    /// <exception cref="InvalidInputException">A GPU is required, but the job cannot use one.</exception>
    public async Task<string> ChooseAsync(
        string requested,
        DeviceGraph? graph,
        CancellationToken cancellationToken
    )
    {
        if (requested == Accelerators.Cpu)
            return requested;

        var obstacle = graph is null
            ? "it has no training graph"
            : await FindObstacleAsync(graph, cancellationToken);
        if (obstacle is null)
            return requested;
        return requested == Accelerators.Auto
            ? Accelerators.Cpu
            : throw new InvalidInputException(
                $"compute.accelerator: the job's model cannot train on a GPU, because {obstacle}. Use auto or cpu."
            );
    }

    // A frozen encoder is worth a GPU even if the layers after it must run on the CPU.
    private async Task<string?> FindObstacleAsync(
        DeviceGraph graph,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(graph.Manifest.Sha256, cancellationToken);
        var manifest = JsonSerializer.Deserialize<DeviceManifest>(
            await File.ReadAllBytesAsync(file.Path, cancellationToken),
            ContractsJson.Options
        )!;
        return
            manifest.Features is { } encoder
            && await FindObstacleAsync(encoder, cancellationToken) is null
            ? null
            : await FindObstacleAsync(manifest.Training, cancellationToken);
    }

    private async Task<string?> FindObstacleAsync(
        DeviceFile graph,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(graph.Sha256, cancellationToken);
        return GraphSupport.FindObstacle(OnnxModel.Read(() => File.OpenRead(file.Path)).Graph);
    }
}
