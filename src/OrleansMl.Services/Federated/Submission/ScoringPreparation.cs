using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Measurements;
using OrleansMl.Core.Federated.Packaging;
using OrleansMl.Core.Models;
using OrleansMl.Services.Federated.Evaluations;
using OrleansMl.Services.Federated.Rounds;

namespace OrleansMl.Services.Federated.Submission;

/// <summary>Prepares a job's evaluation on devices, so that an unsuitable model or an unknown metric fails the job before any device works.</summary>
internal sealed class ScoringPreparation(RoundFiles files, ComparedWeights compared)
{
    /// <summary>Returns null if devices do not evaluate the job's model.</summary>
    /// <exception cref="InvalidInputException">Devices cannot evaluate the model, or compare it with the other version.</exception>
    public async Task<DeviceScoring?> PrepareAsync(
        FederatedSpec spec,
        DevicePackage? package,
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
                Compared = await compared.BuildAsync(spec, other, package, cancellationToken),
            };

        CheckConditions(spec, scoring);
        return scoring;
    }

    /// <exception cref="InvalidInputException">A condition names a metric that the devices do not measure.</exception>
    public static void CheckConditions(FederatedSpec spec, DeviceScoring scoring)
    {
        var hasGains =
            spec.Evaluation!.CompareWith is not null || ComparedAlias.Of(spec) is not null;
        var known = MeasuredEvaluation.NamesOf(scoring, hasGains);
        foreach (var condition in spec.Stop.When.Concat(spec.Promotion?.When ?? []))
        foreach (
            var metric in PromotionRule
                .Parse(condition)
                .Metrics.Where(static metric => !metric.OfChampion)
        )
        {
            if (
                metric.Split is not (null or "test")
                || !known.SelectMany(PromotionRule.NamesOf).Contains(metric.Metric)
            )
                throw new InvalidInputException(
                    $"The condition '{condition}' names '{metric.Metric}'{(metric.Split is null ? "" : $" of the split '{metric.Split}'")}, which devices do not measure for this model. Expected one of {string.Join(", ", known)}, optionally followed by _low or _high for the ends of its interval."
                );
        }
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
