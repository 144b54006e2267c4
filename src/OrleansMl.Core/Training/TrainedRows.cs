using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training;

/// <summary>Works out the rows that a version has seen. Where they cannot be described exactly, it claims more, which is safe.</summary>
public static class TrainedRows
{
    private const int FirstVersion = 1;

    /// <summary>Returns the rows that a plan's version will have seen.</summary>
    /// <param name="dataset">The rows to train on, under their source's name and version numbers.</param>
    /// <param name="start">The rows that the start version has seen; null if there is none, or if they are unknown.</param>
    public static SeenRows Of(TrainingPlan plan, DatasetManifest dataset, SeenRows? start)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(dataset);
        if (!plan.Refits)
            return OfTraining(dataset, FitsValidationRows(plan), start);

        // An update replaces the correction, and with it the open rows of its start version.
        return OfRefit(dataset, isUpdate: plan.Continuation?.Since is not null, start) with
        {
            IncludesOpenRows = plan.LearnsOpenRows,
        };
    }

    /// <summary>Returns the rows of a version that learned its held-out rows after it was scored on them.</summary>
    /// <param name="isUpdate">Whether it trained on the new rows, and therefore not on the old test rows.</param>
    public static SeenRows OfRefit(DatasetManifest dataset, bool isUpdate, SeenRows? start)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        var all = new SeenRows { Dataset = dataset.Id };
        if (start is null || SeenShards.Of(start, dataset) is null)
            return all;
        if (start.Dataset.Version > dataset.Id.Version)
            all = all with { Dataset = start.Dataset };

        return isUpdate && dataset.Splits.Time is null
            ? all with
            {
                HeldOutFrom = start.HeldOutFrom,
                HeldOutThrough = start.HeldOutThrough,
            }
            : all;
    }

    /// <summary>Returns the rows of a version that was not trained on the dataset's test rows, although its start may have been.</summary>
    public static SeenRows OfTraining(DatasetManifest dataset, bool fitsValidation, SeenRows? start)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        var own = new SeenRows { Dataset = dataset.Id, HoldsOutValidation = !fitsValidation };
        own = dataset.Splits is { Time: not null } splits
            ? own with
            {
                Until = fitsValidation ? splits.ValidationUntil : splits.TrainUntil,
            }
            : own with
            {
                HeldOutFrom = FirstVersion,
                HeldOutThrough = dataset.Id.Version,
            };
        return start is null || SeenShards.Of(start, dataset) is null
            ? own
            : Combine(own, start) with
            {
                IncludesOpenRows = start.IncludesOpenRows,
            };
    }

    /// <summary>Returns whether a version has learned test rows, so that its stored test scores describe other rows than a plain training's.</summary>
    public static bool IncludeTestRows(SeenRows? seen) =>
        seen
            is { HeldOutFrom: > FirstVersion }
                or { HeldOutFrom: null, Until: null }
                or { HeldOutFrom: not null, Until: not null }
        || seen?.HeldOutThrough < seen?.Dataset.Version;

    internal static bool IsAfter(SplitBoundary boundary, SplitBoundary other) =>
        new SplitKey(boundary.Time, boundary.Group).IsAfter(other);

    private static SeenRows Combine(SeenRows own, SeenRows start)
    {
        var holdsOutValidation = own.HoldsOutValidation && start.HoldsOutValidation;
        var startVersion = start.Dataset.Version;
        if (own.Until is { } ownEnd && start.Until is { } startEnd)
        {
            var latest = startVersion > own.Dataset.Version ? start.Dataset : own.Dataset;
            return start with
            {
                Dataset = latest,
                HeldOutThrough = start.HeldOutFrom is null ? null : latest.Version,
                HoldsOutValidation = holdsOutValidation,
                Until = IsAfter(startEnd, ownEnd) ? startEnd : ownEnd,
            };
        }

        if (startVersion >= own.Dataset.Version)
            return start with { HoldsOutValidation = holdsOutValidation };

        // Of two separate ranges, the later one is kept.
        var isAdjacent = start.HeldOutThrough == startVersion;
        return own with
        {
            HeldOutFrom = isAdjacent ? start.HeldOutFrom : startVersion + 1,
            HeldOutThrough = own.Dataset.Version,
            HoldsOutValidation = isAdjacent ? holdsOutValidation : own.HoldsOutValidation,
        };
    }

    // Where the validation rows select nothing, the final model is fitted on them too.
    private static bool FitsValidationRows(TrainingPlan plan) =>
        plan.CrossValidation is not null
        || plan.SecondFit is SecondFit.Validation
        || TaskRegistry.Of(PlanSignature.Of(plan.Model)).FitsValidationRows
        || (
            plan.Family.Traits.FitsValidationRows
            && plan.Model.Heads.All(head => head is { VariancePower: null, SampleWeight: null })
        );
}
