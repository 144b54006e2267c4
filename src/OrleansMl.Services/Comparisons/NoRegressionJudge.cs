using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Tasks;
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
        var check = Begin(trained, comparison);
        var reason = check.LacksRows
            ? $"there are too few rows ({comparison.Slices[0].Rows}) to show whether it is worse than {served.Id}"
            : $"it is not clearly worse than {served.Id}: {Promotions.Describe(comparison.Slices)}";
        List<string> warnings = [.. comparison.Warnings ?? []];
        if (check.FindDataChange() is { } dataChange)
            warnings.Insert(0, dataChange);

        if (!check.IsUpdate && !isHoldOut)
        {
            var before = await DescribeAsync(trained.Lineage.Dataset, cancellationToken);
            var after = await DescribeAsync(comparison.Dataset, cancellationToken);
            if (before is not null && before.Id.Name == after?.Id.Name)
                warnings.AddRange(DatasetChanges.FindMissingCategories(served, before, after));

            // A comparison with a row note has already left out the rows that a version has seen, unless a new import hides which they are.
            var mayBeBiased =
                before is null
                || after is null
                || comparison.Slices is [{ Rows: 0 }, ..]
                || !DatasetChanges.KeepsSplits(before, after)
                || check.RecognizesTestRows();
            var wasImportedAgain =
                after is not null
                && before?.Id.Name == after.Id.Name
                && UnseenRows.MayRepeatLearnedRows(served, after);
            if ((mayBeBiased && comparison.RowNote is null) || wasImportedAgain)
            {
                check = check with { UsesOwnScores = true };
                reason +=
                    $". {served.Id} may have been trained on these rows, so each version's own test score counts too";
            }
        }

        return await ConcludeAsync(check, reason, warnings, cancellationToken);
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
        var check = Begin(trained, null) with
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

    private NoRegressionCheck Begin(ModelVersionSnapshot trained, ModelComparison? comparison) =>
        new(
            VersionKinds.DecidingMetricOf(candidate),
            candidate.Evaluations,
            trained.Evaluations,
            comparison
        )
        {
            IsUpdate = VersionKinds.IsUpdate(candidate),
            HasPartialServedTest =
                VersionKinds.IsUpdate(served) && TaskRegistry.Of(served.Signature).HasOwnUpdates,
            DiscardsLearning =
                VersionKinds.LearnedOutsideDataset(served)
                && !VersionKinds.LearnedOutsideDataset(candidate)
                && !VersionKinds.IsUpdate(candidate)
                && candidate.Lineage.Parent != served.Id,
        };

    private async Task<PromotionCheck> ConcludeAsync(
        NoRegressionCheck check,
        string reason,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        if (check.FindObjection() is { } objection)
            return new(IsPassed: false, objection, check.Comparison);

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
