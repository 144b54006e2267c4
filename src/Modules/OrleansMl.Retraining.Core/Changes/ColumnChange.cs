using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Core.Changes;

/// <summary>What a dataset of outcomes keeps when it begins again with the table of another training.</summary>
/// <param name="Cycle">The cycle, with that training as its champion.</param>
/// <param name="Rows">The dataset's latest version, or null.</param>
/// <param name="Kept">The version whose outcomes stay, with the table's names; null if none do.</param>
/// <param name="KeepsLabel">Whether the training has the label of the previous one.</param>
public sealed record ColumnChange(
    Cycle Cycle,
    DatasetManifest? Rows,
    DatasetManifest? Kept,
    bool KeepsLabel
)
{
    /// <summary>Beyond this fraction of some outcomes, those that lack an input shape what is learned from them.</summary>
    public const double MaxIncomplete = 0.1;

    /// <summary>Returns the state without what it knows of another label.</summary>
    public RetrainingState Forget(RetrainingState state) =>
        KeepsLabel
            ? state
            : state with
            {
                Delays = null,
                OpenVersion = null,
                Collecting = FailedCollections.Clear(state.Collecting) with
                {
                    YoungFrom = null,
                    Unknown = [],
                    Faulty = [],
                    SilenceAlert = null,
                },
                Incidents = [],
                Accepts = false,
                HeldAlert = null,
                StalledAlert = null,
                Race = new(),
                TrainedRows = 0,
                Corrections = 0,
                CorrectedAt = null,
            };

    /// <summary>Returns the schema once the table is copied.</summary>
    public TrainedSchema Follow(DatasetManifest table, DatasetManifest copy)
    {
        var outcomes = OutcomeColumns.CountOutcomes(copy);
        var lacksInputs = Cycle.Champion.Inputs.Any(input =>
            CountMissing(copy, input)
                - (CountMissing(table, input) * copy.Rows / Math.Max(1, table.Rows))
            > MaxIncomplete * outcomes
        );
        return Cycle.State.Schema.Follow(Cycle.Champion, Cycle.Snapshot.LatestVersion) with
        {
            Key = Cycle.Policy.Key,
            CompleteRows = outcomes > 0 && lacksInputs ? copy.Rows - outcomes : null,
        };
    }

    /// <summary>Says what has become of the earlier outcomes, in a sentence that begins with a space; empty if there were none.</summary>
    public string Describe() =>
        (
            OutcomeColumns.CountOutcomes(Kept),
            KeepsLabel ? 0 : OutcomeColumns.CountOutcomes(Rows)
        ) switch
        {
            (0, 0) => "",
            (0, var count) =>
                $" Left out {Plurals.Count(count, "earlier outcome")} of the label '{Cycle.State.Schema.Label}'.",
            (var count, _) => $" Kept {Plurals.Count(count, "earlier outcome")}.",
        };

    private static double CountMissing(DatasetManifest rows, string name) =>
        rows
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == name)
            .Sum(column => column.Missing);
}
