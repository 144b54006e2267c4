using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Versions;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Comparisons;

/// <summary>Gathers the evidence for a <see cref="NoRegressionCheck"/>, and the warnings about what its comparison cannot show.</summary>
internal sealed class NoRegressionJudge(
    IGrainFactory grains,
    ModelVersionSnapshot candidate,
    ModelVersionSnapshot served
)
{
    /// <summary>Decides by a comparison on the same rows.</summary>
    /// <param name="isHoldOut">Whether the request named the dataset, so that the versions' own test scores cannot excuse a regression.</param>
    public async Task<PromotionCheck> DecideAsync(
        ModelComparison comparison,
        bool isHoldOut,
        CancellationToken cancellationToken
    )
    {
        var trained = await FindTrainedAsync(cancellationToken);
        var (check, reason, warnings) = new NoRegressionRule(candidate, served, trained).Examine(
            comparison,
            isHoldOut,
            await DescribeAsync(trained.Lineage.Dataset, cancellationToken),
            await DescribeAsync(comparison.Dataset, cancellationToken)
        );
        return
            !isHoldOut
            && new StoredScoreCheck(candidate, served).FindIndependentObjection() is { } objection
            ? new(IsPassed: false, objection, comparison)
            : await ConcludeAsync(check, reason, warnings, cancellationToken);
    }

    /// <summary>Decides by the versions' own scores.</summary>
    /// <param name="obstacle">Why the versions cannot be compared on the same rows.</param>
    public async Task<PromotionCheck> DecideWithoutComparisonAsync(
        string obstacle,
        CancellationToken cancellationToken
    )
    {
        var trained = await FindTrainedAsync(cancellationToken);
        var classes = (await Model.GetAsync(cancellationToken))?.RowClasses;

        // A class that has lost an input has no better version to stay with.
        var isSameClass =
            candidate.RowClass is { } rowClass
            && (classes?.Current == rowClass || classes?.FindEarlier(rowClass) is not null);
        var check = new NoRegressionRule(candidate, served, trained).Begin(null) with
        {
            UsesOwnScores =
                isSameClass
                && candidate.Lineage.Privacy is null
                && VersionKinds.HaveSameTargets(candidate, served)
                && !RemovesLeak(trained),
        };
        return await ConcludeAsync(
            check,
            $"it cannot be compared with {served.Id} on the same rows: {obstacle}",
            [],
            cancellationToken
        );
    }

    private IModelGrain Model => grains.GetGrain<IModelGrain>(candidate.Id.Name);

    private async Task<PromotionCheck> ConcludeAsync(
        NoRegressionCheck check,
        string reason,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        if (check.FindObjection() is { } objection)
            return new(IsPassed: false, objection, check.Comparison);
        if (
            ImportedChampions.IsChallenged(served, candidate)
            && ImportedChampions.FindObjection(served.Id, check.Comparison?.Slices[0])
                is { } unproven
        )
            return new(IsPassed: false, unproven, check.Comparison);

        var number = candidate.Id.Version;
        if (check.DiscardsLearning)
            warnings.Add(
                $"Version {served.Id.Version} has learned from events or devices, and version {number} does not keep what it learned. Version {number} may predict current rows worse, unless such rows dominate its training data."
            );
        if (
            candidate.RowClass is not null
            && await Model.ResolveAsync(PromotionPolicy.ChampionAlias, cancellationToken)
                is { } holder
            && await Model.GetVersionAsync(holder, cancellationToken) is { } champion
            && SignatureChanges.Find(champion.Signature, candidate.Signature) is { } change
        )
            warnings.Insert(
                0,
                $"Version {number} {change}. Predictors of an earlier class keep their version, but other callers of version {holder} may need changes."
            );
        return new(IsPassed: true, reason, check.Comparison) { Warnings = warnings };
    }

    // No honest model reaches the scores of one that reads its label.
    private bool RemovesLeak(ModelVersionSnapshot trained) =>
        (trained.Warnings ?? []).Any(warning =>
            warning.Code == TrainingWarningCodes.TargetLeakage
            && candidate.Signature.Inputs.All(input =>
                (input.Column ?? input.Name) != warning.Column
            )
        );

    // The scores of an online or federated version cover only its last events or devices.
    private async Task<ModelVersionSnapshot> FindTrainedAsync(
        CancellationToken cancellationToken
    ) =>
        VersionKinds.LearnedOutsideDataset(served)
        && served.Lineage.Parent is { } parent
        && parent.Name == candidate.Id.Name
            ? await Model.GetVersionAsync(parent.Version, cancellationToken) ?? served
            : served;

    private async Task<DatasetManifest?> DescribeAsync(
        DatasetVersionId? dataset,
        CancellationToken cancellationToken
    ) =>
        dataset is { } id
            ? await grains
                .GetGrain<IDatasetGrain>(id.Name)
                .DescribeVersionAsync(id.Version, cancellationToken)
            : null;
}
