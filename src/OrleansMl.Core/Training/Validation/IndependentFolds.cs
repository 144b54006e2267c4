using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Chooses the cross-validation that gives a run with <see cref="SplitWarnings"/> its <see cref="IndependentScores"/>.</summary>
public static class IndependentFolds
{
    private const int Folds = 5;

    /// <summary>One fold is noisy, and by time the earlier ones train on too few rows.</summary>
    private const int ScoredFolds = 2;

    /// <summary>The folds' rows must fit in memory, which those of a streamed table do not.</summary>
    private const int MaxRows = 200_000;

    /// <summary>Returns null if the run needs none.</summary>
    public static CrossValidationConfig? Plan(
        TrainingJob job,
        IReadOnlyList<TrainingWarning>? warnings
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        var time = IndependentScores.ColumnOf(warnings, TrainingWarningCodes.TemporalLeakage);
        var group = IndependentScores.ColumnOf(warnings, TrainingWarningCodes.GroupLeakage);
        if (time is null && group is null)
            return null;

        // An update is scored on the newest rows, and continuous training on live outcomes.
        var dataset = job.Dataset;
        if (
            job.GetConfig()
                is not {
                    HasCurrentDefaults: true,
                    Rows: TrainingRowScope.All,
                    Task: null,
                    LearnsRepresentation: false,
                } config
            || dataset.Splits.Time is not null
            || OutcomeSource.FindColumns(dataset).Count > 0
        )
            return null;

        var rows = dataset
            .Statistics.Where(split => split.Split != "test")
            .Sum(split => split.Rows);
        return new()
        {
            Folds = Folds,
            Tried = ScoredFolds,
            Time = time,
            Group = group ?? config.CrossValidation?.Group ?? dataset.Splits.Group,
            MaxRows = rows > MaxRows ? MaxRows : null,
        };
    }
}
