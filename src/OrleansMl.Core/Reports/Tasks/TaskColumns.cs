using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>The columns that a report on a named task reads besides the model's inputs.</summary>
/// <param name="Label">The ground truth; null if the task needs none and the dataset has none.</param>
/// <param name="Query">The column whose rows are scored together, or null.</param>
internal sealed record TaskColumns(string? Label, string? Query)
{
    public IReadOnlyList<string> Names => [.. new[] { Label, Query }.OfType<string>()];

    /// <summary>Returns whether a version is scored inside its graph, instead of from its served predictions.</summary>
    public static bool IsScoredInGraph(ModelSignature signature) =>
        signature.Objective is not null && TaskRegistry.Of(signature) is GraphTask;

    /// <param name="label">The column that the user named, or null.</param>
    /// <exception cref="InvalidInputException">The dataset lacks a column, or the task cannot use another label.</exception>
    public static TaskColumns Of(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? label
    )
    {
        var task = TaskRegistry.Of(version.Signature);
        var configured = TrainedVersion.Of(version).Config?.Outputs[0];
        var output = version.Signature.Outputs[0];
        var trained = configured?.Column ?? output.Column ?? output.Name;
        if (task.Windows is not null || IsScoredInGraph(version.Signature))
            return label is null || label == trained
                ? new(trained, Query: null)
                : throw new InvalidInputException(
                    $"label: a model of 'type: {task.Key}' is scored on the columns that it was trained on, so it cannot use '{label}'. Remove this setting."
                );

        if (
            label is null
            && task is TableTask
            && task.DescribeMissingTarget(trained, dataset) is not null
        )
            return new(Label: null, Query: null);

        return new(
            ReportTarget.RequireColumn(dataset, "label", label ?? trained).Name,
            configured?.Query is { } query
                ? ReportTarget.RequireColumn(dataset, "dataset", query).Name
                : null
        );
    }
}
