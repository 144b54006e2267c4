using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Submission;

namespace OrleansMl.Services.Federated.Evaluations;

/// <summary>Adds the scores of the job's start and of the current champion to an evaluated round. Thread-safe.</summary>
internal sealed class ReferenceScores(
    IGrainFactory grains,
    RoundFiles files,
    StartModel models,
    RoundEvaluation evaluation
)
{
    private const int MaxCached = 256;

    private readonly ConcurrentDictionary<
        (string Job, ArtifactId Model, DatasetVersionId? Dataset, string Split),
        Evaluation
    > _cached = new();

    public async Task<CombinedRound> AddAsync(
        CombinedRound result,
        CombineRound request,
        CancellationToken cancellationToken
    )
    {
        if (request.Made is not null || result.Evaluations.Count == 0)
            return result;
        if (request.Round.Plan.Measure is not null)
            return AddDeviceComparison(result, request);

        var start = await models.FindAsync(request.Start, request.Template, cancellationToken);
        var initial = await TryScoreAsync(start, request.Spec, cancellationToken);
        result = result with { StartMetrics = initial?.Metrics };

        // Each cluster has its own model, and so its own champion.
        return result.Clusters.Count > 0
            ? result
            : await AddChampionAsync(result, request.Spec, start, cancellationToken);
    }

    private static CombinedRound AddDeviceComparison(CombinedRound result, CombineRound request)
    {
        var comparison = request.Comparison;
        result = result with
        {
            Comparison = comparison,
            StartMetrics = comparison?.Version == request.Start ? result.Compared?.Metrics : null,
        };
        return comparison?.Obstacle is { } obstacle
            ? WithNote(
                result,
                $"The evaluation has no gains and promotes nothing, because {obstacle}."
            )
            : result;
    }

    private static CombinedRound WithNote(CombinedRound result, string note) =>
        result with
        {
            Notes = [.. result.Notes ?? [], note],
        };

    private static bool HasSeenTestRows(ModelVersionSnapshot version, FederatedSpec spec) =>
        version.Lineage.Dataset?.Name == spec.Evaluation!.Dataset!.Value.Name
        && TrainedRows.IncludeTestRows(version.Lineage.Seen);

    private async Task<CombinedRound> AddChampionAsync(
        CombinedRound result,
        FederatedSpec spec,
        ModelVersionSnapshot start,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(spec.Model.RegisterAs);
        var model = await grain.GetAsync(cancellationToken);
        var served = ServedVersions.Of(
            model,
            spec.Promotion?.Alias ?? PromotionPolicy.ChampionAlias
        );
        var comparison = new RoundComparison { Served = served };
        result = result with { Comparison = comparison };

        // Without a champion, a promotion is compared with the version that it would replace.
        var number =
            served.Champion == 0 && model is not null && spec.Promotion is { } promotion
                ? ModelSuccession.Holder(model, promotion.Alias) ?? 0
                : served.Champion;
        if (
            number == 0
            || !model!.IsServable(number)
            || await grain.GetVersionAsync(number, cancellationToken) is not { } champion
        )
            return result;

        // Rows that a version has seen must not decide. The promotion then compares the versions on other rows.
        if (HasSeenTestRows(champion, spec) || HasSeenTestRows(start, spec))
            return result;

        if (await TryScoreAsync(champion, spec, cancellationToken) is { } scores)
            return result with
            {
                Compared = scores,
                Comparison = comparison with
                {
                    Version = champion.Id,
                    IsChampion = number == served.Champion,
                },
            };

        return PromotionPolicy.Parse(spec.Promotion?.When ?? []).Any(rule => rule.TestsChampion)
            ? WithNote(
                result,
                $"The champion {champion.Id} cannot be scored on {spec.Evaluation!.Dataset}, so the promotion rules use its stored scores, which may describe other rows."
            )
            : result;
    }

    /// <summary>Returns null if the version cannot score the job's dataset, for example because it has other inputs.</summary>
    private async Task<Evaluation?> TryScoreAsync(
        ModelVersionSnapshot version,
        FederatedSpec spec,
        CancellationToken cancellationToken
    )
    {
        var central = spec.Evaluation!;
        var key = (spec.Name, version.Onnx, central.Dataset, central.Split);
        if (_cached.TryGetValue(key, out var known))
            return known;

        try
        {
            using var file = await files.AcquireAsync(version.Onnx, cancellationToken);
            var scores = await evaluation.ScoreAsync(
                version,
                file.Path,
                central,
                cancellationToken
            );
            if (_cached.Count >= MaxCached)
                _cached.Clear();

            // Every round's record repeats these scores.
            scores = scores with { ConfusionMatrix = [], Labels = [] };
            _cached[key] = scores;
            return scores;
        }
        catch (Exception error)
            when (error is InvalidInputException or InvalidDataException or NotFoundException)
        {
            return null;
        }
    }
}
