using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Submission;

/// <summary>Prepares a job's evaluation on devices, so that an unsuitable model or an unknown metric fails the job before any device works.</summary>
internal sealed class ScoringPreparation(RoundFiles files, ComparedWeights compared)
{
    /// <summary>Returns null if devices do not evaluate the job's model.</summary>
    /// <exception cref="InvalidInputException">Devices cannot evaluate the model, or compare it with the other version.</exception>
    public async Task<DeviceScoring?> PrepareAsync(
        FederatedSpec spec,
        DevicePackage? package,
        FederatedStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        if (spec.Evaluation is not { OnDevices: true } evaluation)
            return null;

        var manifest = await ReadAsync(package!.Manifest.Sha256, cancellationToken);
        var scoring = MeasurementPlans.FindScoring(spec, manifest, package.Signature);
        if (evaluation.CompareWith is { } other)
            scoring = scoring with
            {
                Compared = await compared.BuildAsync(
                    spec,
                    other,
                    package,
                    statistics,
                    cancellationToken
                ),
            };

        ConditionMetrics.Check(spec, scoring);
        return scoring;
    }

    private async Task<DeviceManifest> ReadAsync(
        ArtifactId manifest,
        CancellationToken cancellationToken
    )
    {
        using var file = await files.AcquireAsync(manifest, cancellationToken);
        return JsonSerializer.Deserialize<DeviceManifest>(
            await File.ReadAllBytesAsync(file.Path, cancellationToken),
            ContractsJson.Options
        )!;
    }
}
