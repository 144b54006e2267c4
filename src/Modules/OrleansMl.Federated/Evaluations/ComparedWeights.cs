using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Publishing;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Evaluations;

/// <summary>Finds another version's weights for a job's graph, which contains the preprocessing and any frozen weights.</summary>
internal sealed class ComparedWeights(IGrainFactory grains, RoundFiles files, TrainingGraphs graphs)
{
    /// <summary>Returns the weights if they exist already, as those of the job's start and of its own versions do. Otherwise returns null.</summary>
    public async Task<DeviceFile?> FindAsync(
        PreparedModel start,
        ModelVersionId other,
        CancellationToken cancellationToken
    )
    {
        if (other == start.Start)
            return await FindInitialAsync(start, cancellationToken);

        var published = await grains
            .GetGrain<IDeviceVersionGrain>($"{other}")
            .GetAsync(cancellationToken);
        return published.Files?.Model.Graph?.Manifest == start.Package!.Manifest
            ? published.Files.Weights
            : null;
    }

    /// <summary>Returns the job's initial weights.</summary>
    public Task<DeviceFile> FindInitialAsync(
        PreparedModel start,
        CancellationToken cancellationToken
    ) => DescribeAsync(start.Package!.Weights, cancellationToken);

    /// <summary>Derives the weights on a compute slot. The version grows as the job's start did.</summary>
    /// <exception cref="InvalidInputException">The version needs another graph.</exception>
    public async Task<DeviceFile> BuildAsync(
        FederatedSpec spec,
        ModelVersionId other,
        DevicePackage own,
        FederatedStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        var (package, _) = await graphs.BuildAsync(
            spec with
            {
                Model = spec.Model with { Start = other },
            },
            isRequired: true,
            cancellationToken,
            statistics
        );
        if (package!.Manifest != own.Manifest)
            throw new InvalidInputException(
                $"evaluation.compare_with: {other} differs from {spec.Model.Start?.ToString() ?? "the job's model"} in its architecture, preprocessing or frozen weights, so devices cannot score both with one graph. Evaluate each in a job of its own."
            );

        return await DescribeAsync(package.Weights, cancellationToken);
    }

    private async Task<DeviceFile> DescribeAsync(
        ArtifactId weights,
        CancellationToken cancellationToken
    )
    {
        using var file = await files.AcquireAsync(weights, cancellationToken);
        return new DeviceFile { Sha256 = weights, Bytes = new FileInfo(file.Path).Length };
    }
}
