using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Replaces a dataset's statistics with public declarations before a private training is planned.</summary>
internal static class DeclaredStatistics
{
    private const string Train = "train";

    /// <summary>Returns the manifest to plan with. Reports declarations that do not fit, and a private dataset without <c>privacy</c>.</summary>
    public static DatasetManifest Apply(
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        if (config.Privacy is null)
        {
            if (dataset.Policy is not null)
                reading.ReportKey(
                    "dataset",
                    $"'{dataset.Id.Name}' is private, so training on it requires differential privacy; add a setting such as 'privacy: {{ epsilon: 1 }}'."
                );
            return dataset;
        }

        var declared = GetDeclarations(config, dataset);
        foreach (var (name, column) in declared)
        {
            // The owner's declarations may also describe columns of other versions.
            var mayLack = !config.Privacy.Columns.ContainsKey(name);
            if (mayLack && dataset.Schema.All(other => other.Name != name))
                continue;
            if (PublicColumns.FindProblem(name, column, dataset.Schema) is { } problem)
                reading.ReportKey("privacy.columns", name, problem);
        }
        if (reading.Failed)
            return dataset;

        var replaced = dataset
            .Schema.Where(column =>
                dataset.Policy is not null
                || column.Kind is ColumnKind.Boolean
                || declared.ContainsKey(column.Name)
                || IsHashedText(config, column.Name)
            )
            .ToDictionary(
                column => column.Name,
                column => Describe(config, column, declared.GetValueOrDefault(column.Name))
            );
        return dataset with
        {
            Statistics = dataset.Policy is null
                ? [.. dataset.Statistics.Select(split => Replace(split, replaced))]
                :
                [
                    new SplitStatistics
                    {
                        Split = Train,
                        Rows = dataset.Rows,
                        Columns = [.. replaced.Values],
                    },
                ],
            Policy = dataset.Policy is { } policy ? policy with { Columns = declared } : null,
        };
    }

    /// <summary>Reports the features whose declaration lacks what their type needs.</summary>
    /// <param name="config">The configuration, with its inputs listed.</param>
    /// <param name="dataset">The result of <see cref="Apply"/>.</param>
    /// <param name="reading">Receives the errors.</param>
    public static void RequireDeclared(
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        if (config.Privacy is null)
            return;

        var statistics = dataset.Statistics.FirstOrDefault(split => split.Split == Train)?.Columns;
        foreach (var (path, name, type) in ListFeatures(config))
        {
            var isDeclared = dataset.Policy is not null || config.Privacy.Columns.ContainsKey(name);
            var column = statistics?.FirstOrDefault(column => column.Column == name);
            if (isDeclared && column is not null && FindMissing(type, column) is { } example)
                reading.ReportKey(
                    path,
                    "column",
                    $"private training may not inspect the data to find the range or categories of column '{name}'. Declare them under privacy.columns, such as {name}: {example}."
                );
        }
    }

    /// <summary>Lists the columns that the inputs and outputs read.</summary>
    public static IEnumerable<(string Path, string Column, FeatureType Type)> ListFeatures(
        TrainingConfig config
    ) =>
        config
            .Inputs.Select((input, i) => ($"input_features[{i}]", input.Column, input.Type))
            .Concat(
                config
                    .Outputs.Select(
                        (output, i) => ($"output_features[{i}]", output.Column, output.Type)
                    )
                    .Where(output => output.Type is not FeatureType.Loss)
            );

    /// <summary>
    /// Returns whether the configuration itself lists a column, and only as a text input. Hashing fits nothing to the rows, and
    /// <see cref="Apply"/> hides whether some of them lack a text, so the column needs no declaration.
    /// </summary>
    public static bool IsHashedText(TrainingConfig config, string column) =>
        config.InputsExcept is null
        && config.Inputs.Any(input => input.Column == column)
        && ListFeatures(config)
            .All(feature => feature.Column != column || feature.Type is FeatureType.Text);

    private static string? FindMissing(FeatureType type, ColumnStatistics column) =>
        type switch
        {
            FeatureType.Number when column.Minimum is null => "{ min: 0, max: 100 }",
            FeatureType.Date when column.Minimum is null => "{ from: 2020-01-01, to: 2030-01-01 }",
            FeatureType.Binary when column.Values.Count == 0 => "{ min: 0, max: 1 }",
            FeatureType.Category
            or FeatureType.Ordinal
            or FeatureType.Tags when column.Values.Count == 0 => "{ values: [a, b, c] }",
            _ => null,
        };

    private static Dictionary<string, PublicColumn> GetDeclarations(
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        var declared = dataset.Policy?.Columns.ToDictionary() ?? [];
        foreach (var (name, column) in config.Privacy!.Columns)
            declared[name] = column;
        return declared;
    }

    private static ColumnStatistics Describe(
        TrainingConfig config,
        DatasetColumn column,
        PublicColumn? declared
    )
    {
        // Whether values are missing is not public, so a categorical input always treats a missing value like an unknown one.
        var isCategorical =
            config.Outputs.All(output => output.Column != column.Name)
            && (
                column.Kind is ColumnKind.Text
                || config.Inputs.Any(input =>
                    input.Column == column.Name && input.Type is FeatureType.Category
                )
            );
        return PublicColumns.ToStatistics(column, declared) with
        {
            Missing = isCategorical ? 1 : 0,
        };
    }

    private static SplitStatistics Replace(
        SplitStatistics split,
        Dictionary<string, ColumnStatistics> replaced
    ) =>
        split with
        {
            Columns =
            [
                .. split.Columns.Select(column =>
                    replaced.GetValueOrDefault(column.Column, column)
                ),
            ],
        };
}
