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
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Evaluations;

/// <summary>Adds the scores of the job's start and of the current champion to an evaluated round. Thread-safe.</summary>
internal sealed class ReferenceScores(
    IGrainFactory grains,
    RoundFiles files,
    StartModel models,
    RoundEvaluation evaluation,
    OmittedWeights omitted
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
        if (result.Clusters.Count > 0)
            return result;

        result = await AddChampionAsync(result, request.Spec, start, cancellationToken);
        return request.Added is { Inputs.Count: > 0 }
            ? await AddWithoutNewAsync(result, request, start, initial, cancellationToken)
            : result;
    }

    private async Task<CombinedRound> AddWithoutNewAsync(
        CombinedRound result,
        CombineRound request,
        ModelVersionSnapshot start,
        Evaluation? initial,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        var model = folder.File("model.onnx");
        await models.WriteAsync(
            start,
            request.Template,
            await omitted.WriteAsync(
                request.Template!,
                request.Added!,
                result.Base,
                folder,
                cancellationToken
            ),
            RoundForm.LayoutOf(request.Round.Plan.Model),
            model,
            cancellationToken
        );
        var scores = await evaluation.ScoreAsync(
            start,
            model,
            request.Spec.Evaluation!,
            cancellationToken
        );
        return result with
        {
            Evaluations =
            [
                MeasuredEvaluation.Merge(result.Evaluations[0], MeasuredEvaluation.Rename(scores)),
            ],
            Comparison = result.Comparison! with
            {
                Objection = initial is null
                    ? null
                    : LossGain.Find(scores, initial, scores.Examples)?.FindHarm(),
            },
        };
    }

    private static CombinedRound AddDeviceComparison(CombinedRound result, CombineRound request)
    {
        // The next round reports the comparison.
        if (request.Round.IsWithoutNew)
            return result;

        var comparison = request.Comparison;
        result = result with
        {
            StartMetrics = comparison?.Version == request.Start ? result.Compared?.Metrics : null,
        };
        if (comparison?.Obstacle is not { } obstacle)
            return result;

        var effect = ComparedAlias.IsOptional(request.Spec) ? "" : " and promotes nothing";
        return WithNote(result, $"The evaluation has no gains{effect}, because {obstacle}.");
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

        return ComparedAlias.TestsChampion(spec)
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
