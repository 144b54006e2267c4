using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>The output that a report describes, and the column with its ground truth.</summary>
/// <param name="Output">The output's name.</param>
/// <param name="Truth">The ground-truth column.</param>
/// <param name="Quantile">The predicted quantile; null for anything else.</param>
/// <param name="Others">The model's other targets.</param>
internal sealed record ReportTarget(
    string Output,
    DatasetColumn Truth,
    double? Quantile,
    IReadOnlyList<string> Others
)
{
    /// <summary>Returns why a version's predictions cannot be compared with labels; null if they can.</summary>
    public static string? FindObstacle(ModelVersionSnapshot version)
    {
        if (version.Pipeline is not null)
            return $"{version.Id} is a pipeline; request a report on each of its models instead";

        if (TaskRegistry.Of(version.Signature) is { IsNamed: true } task)
            return task.FindObstacle(TaskCapability.Reports);

        var outputs = TrainedVersion.Of(version).Outputs;
        if (outputs.Any(output => output.Type is FeatureType.Tags))
            return "reports do not support multi-label outputs";
        if (outputs.Any(output => output.Type is FeatureType.Vector))
            return "reports do not support vector targets";
        if (
            TrainedVersion.Of(version).Config?.Inputs.Any(input => input.Type is FeatureType.Tensor)
            is true
        )
            return "reports do not support tensor inputs";
        var isEmbedding =
            outputs.Count == 0
                ? Encoders.OnlyEmbeds(version.Signature)
                : outputs.All(output => output.Type is FeatureType.Representation);
        return isEmbedding ? "the model returns an embedding, which has no ground truth" : null;
    }

    /// <summary>Finds the target.</summary>
    /// <param name="version">The model.</param>
    /// <param name="label">The column or output that the user named; null: the first target.</param>
    /// <exception cref="InvalidInputException">The dataset has no such column.</exception>
    public static ReportTarget Of(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? label
    )
    {
        var known = ComparedOutput.Of(version, dataset.Schema);
        var chosen = known.FirstOrDefault(output => label is null || output.Name == label)
            ?? known.FirstOrDefault(output => output.Truth.Name == label);
        if (chosen is not null)
            return new(
                chosen.Name,
                chosen.Truth,
                chosen.Share,
                [.. known.Select(output => output.Name).Where(name => name != chosen.Name)]
            );

        if (label is null)
            throw new InvalidInputException(
                $"label: {dataset.Id} has no column whose name matches an output of model {version.Id}. Specify the ground truth column with --label COLUMN."
            );

        var column = RequireColumn(dataset, "label", label);
        if (TrainedVersion.Of(version).Outputs is { Count: > 1 } targets)
            throw new InvalidInputException(
                $"label: model {version.Id} has several targets, so 'label' must name one of them. Expected one of {string.Join(", ", targets.Select(target => $"'{target.Name}'"))}, got '{label}'."
            );

        var first = TrainedColumns.SignatureOf(version).Outputs[0];
        var only = ComparedOutput.Of(version, [column with { Name = first.Column ?? first.Name }])[
            0
        ];
        return new(only.Name, column, only.Share, []);
    }

    /// <summary>Returns a column that has one value per row.</summary>
    /// <exception cref="InvalidInputException">The dataset has no such column.</exception>
    public static DatasetColumn RequireColumn(DatasetManifest dataset, string key, string name)
    {
        var column = dataset.Schema.FirstOrDefault(column => column.Name == name)
            ?? throw new InvalidInputException(
                $"{key}: '{name}' is not a column of {dataset.Id}{NearestName.Hint(name, [.. dataset.Schema.Select(column => column.Name)])}"
            );
        return column is { Shape.Count: 0, Kind: not ColumnKind.ImageFile }
            ? column
            : throw new InvalidInputException(
                $"{key}: expected a column with one value per row, but '{name}' holds images or vectors."
            );
    }
}
