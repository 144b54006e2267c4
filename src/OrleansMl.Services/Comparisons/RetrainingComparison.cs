using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving.Routing;
using static OrleansMl.Contracts.Models.RunPromotionStates;

namespace OrleansMl.Services.Comparisons;

/// <summary>Gathers the evidence for a <see cref="RetrainingCheck"/>, against the version that serves the candidate's class.</summary>
internal sealed class RetrainingComparison(IGrainFactory grains, RunTasks tasks)
{
    public async Task<RunPromotion> CheckAsync(
        ModelSnapshot model,
        ModelVersionSnapshot candidate,
        CancellationToken cancellationToken
    )
    {
        var classes = model.RowClasses ?? new();
        var earlier = classes.FindEarlier(candidate.RowClass!);
        var champion = await FindAsync(model, ModelRoutes.NumberOf(model, ""), cancellationToken);
        var served = earlier is null
            ? champion
            : await FindAsync(model, earlier.Version, cancellationToken);
        if (served is null || served.Id == candidate.Id)
            return new() { State = Passed, Reason = "no other version is served" };

        // The scores of an online version cover only its last events.
        var trained =
            served is { RowClass: null, Lineage.Parent: { } parent } && parent.Name == model.Name
                ? await FindAsync(model, parent.Version, cancellationToken) ?? served
                : served;
        var check = new RetrainingCheck(candidate.Evaluations, trained.Evaluations, null);
        List<string> warnings = [];
        if (
            champion is not null
            && SignatureChanges.Find(champion.Signature, candidate.Signature) is { } change
        )
            warnings.Add(
                $"Version {candidate.Id.Version} {change}. Predictors of an earlier class keep their version, but other callers of version {champion.Id.Version} may need changes."
            );

        if (candidate.Lineage.Privacy is not null)
            return Decide(
                check,
                $"private rows cannot be used for a comparison with {served.Id}",
                warnings
            );

        try
        {
            // Keyed by the revision, because online learning may replace the served version faster than a comparison ends.
            var task = await tasks.AdvanceAsync(
                EvaluateWork.Kind,
                $"{classes.Revision}",
                new { model = candidate.Id, against = served.Id },
                cancellationToken
            );
            if (task.EndedAt is null)
                return new()
                {
                    State = Running,
                    Reason = $"task {task.Id} is comparing it with {served.Id}",
                };
            if (RunTasks.HasInvalidInput(task))
                return Decide(
                    check,
                    $"it cannot be compared with {served.Id}: {task.Error}",
                    warnings
                );

            check = check with { Comparison = RunTasks.ResultOf<ModelComparison>(task) };
        }
        catch (InvalidInputException error)
        {
            // A class that has lost an input has no better version to stay with.
            var isSameTask =
                (earlier is not null || classes.Current == candidate.RowClass)
                && served
                    .Signature.Outputs.Select(output => output.Name)
                    .SequenceEqual(candidate.Signature.Outputs.Select(output => output.Name));
            return Decide(
                check with
                {
                    UsesOwnScores = isSameTask && !RemovesLeak(trained, candidate),
                },
                $"it cannot be compared with {served.Id} on the same rows: {error.Message}",
                warnings
            );
        }

        var comparison = check.Comparison;
        var reason =
            $"it is not clearly worse than {comparison.Against}: {Promotions.Describe(comparison.Slices)}";
        if (
            check.RecognizesTestRows()
            || await MayHaveSeenAsync(trained, comparison.Dataset, cancellationToken)
        )
        {
            check = check with { UsesOwnScores = true };
            reason +=
                $". {comparison.Against} may have been trained on these rows, so each version's own test score counts too";
        }

        if (check.FindDataChange() is { } dataChange)
            warnings.Add(dataChange);
        return Decide(check, reason, [.. warnings, .. comparison.Warnings ?? []]);
    }

    // No honest model reaches the scores of one that reads its label.
    private static bool RemovesLeak(ModelVersionSnapshot served, ModelVersionSnapshot candidate) =>
        (served.Warnings ?? []).Any(warning =>
            warning.Code == TrainingWarningCodes.TargetLeakage
            && candidate.Signature.Inputs.All(input =>
                (input.Column ?? input.Name) != warning.Column
            )
        );

    private static RunPromotion Decide(
        RetrainingCheck check,
        string reason,
        List<string> warnings
    ) =>
        check.FindObjection() is { } objection
            ? new() { State = Rejected, Reason = objection }
            : new()
            {
                State = Passed,
                Reason = reason,
                Warnings = warnings,
            };

    private async Task<ModelVersionSnapshot?> FindAsync(
        ModelSnapshot model,
        int version,
        CancellationToken cancellationToken
    ) =>
        model.IsServable(version)
            ? await grains
                .GetGrain<IModelGrain>(model.Name)
                .GetVersionAsync(version, cancellationToken)
            : null;

    private async Task<bool> MayHaveSeenAsync(
        ModelVersionSnapshot served,
        DatasetVersionId rows,
        CancellationToken cancellationToken
    )
    {
        return served.Lineage.Dataset is not { } own
            || await DescribeAsync(own) is not { } before
            || await DescribeAsync(rows) is not { } after
            || !RetrainingCheck.KeepsSplits(before, after);

        Task<DatasetManifest?> DescribeAsync(DatasetVersionId id) =>
            grains
                .GetGrain<IDatasetGrain>(id.Name)
                .DescribeVersionAsync(id.Version, cancellationToken);
    }
}
