using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Times;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>Fits a cross-validation to its dataset.</summary>
internal static class CrossValidationPlanner
{
    /// <summary>Fills in the time and group columns where the section names none, and reports unusable columns.</summary>
    public static CrossValidationConfig? Plan(
        TrainingConfig training,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        if (training.CrossValidation is not { } config)
            return null;

        if (
            config.Time is { } time
            && SplitColumns.FindTimeProblem(dataset.Schema, time) is { } timeProblem
        )
            reading.ReportKey("cross_validation", "time", timeProblem);
        if (
            config.Group is { } group
            && SplitColumns.FindGroupProblem(dataset.Schema, group) is { } groupProblem
        )
            reading.ReportKey("cross_validation", "group", groupProblem);

        var rows = dataset
            .Statistics.Where(split => split.Split != "test")
            .Sum(split => split.Rows);
        var implied = config.Time is null ? OrderingTimes.FindForFolds(training, dataset) : null;
        return config with
        {
            MaxRows = config.MaxRows < rows ? config.MaxRows : null,
            Time = config.Time ?? dataset.Splits.Time ?? implied,
            IsTimeOptional = implied is not null,
            Group = config.Group ?? dataset.Splits.Group,
        };
    }
}
