using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Replaces a dataset's statistics with public declarations before a private training is planned.</summary>
internal static class DeclaredStatistics
{
    private const string Train = "train";
    private const int MaxListed = 50;

    /// <summary>
    /// Returns the manifest to plan with. With <c>privacy</c>, it is the dataset's public view, so the plan cannot depend on a row.
    /// Reports declarations that do not fit, and a private dataset without <c>privacy</c>.
    /// </summary>
    public static DatasetManifest Apply(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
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

        if (dataset.Policy is null)
            dataset = PrivacyPolicies.ToPublicView(
                dataset,
                config.NoisyRows ?? NoisyRowCount.Preview(dataset)
            );

        var schema = dataset
            .Schema.Select(column =>
                column.Kind is ColumnKind.Integer && IsReadAsNumber(column.Name)
                    ? column with
                    {
                        Kind = ColumnKind.Number,
                    }
                    : column
            )
            .ToList();
        var statistics = new SplitStatistics
        {
            Split = Train,
            Rows = dataset.Rows,
            Columns = schema.ConvertAll(column =>
                Describe(config, column, declared.GetValueOrDefault(column.Name))
            ),
        };
        return dataset with
        {
            Schema = schema,
            Statistics = [statistics],
            Policy = dataset.Policy! with { Columns = declared },
        };

        // A model that remembered "integers" would reveal that no row has a fraction.
        bool IsReadAsNumber(string column) =>
            declared.GetValueOrDefault(column) is not { Values.Count: > 0 }
            && ListFeatures(config)
                .All(feature => feature.Column != column || feature.Type is FeatureType.Number)
            && (
                start is not { Graph: null }
                || start.InputTypes().GetValueOrDefault(column, FeatureType.Number)
                    is FeatureType.Number
            );
    }

    /// <summary>Reports the declarations that the run lacks. They follow from the columns' types, never from their values.</summary>
    /// <param name="config">The configuration, with its inputs listed.</param>
    /// <param name="dataset">The result of <see cref="Apply"/>.</param>
    /// <param name="start">An imported graph takes numbers unscaled, so they need no range.</param>
    /// <param name="except">If inputs are chosen and no owner has decided which columns are usable: the excluded ones. Otherwise null.</param>
    /// <param name="reading">Receives the error.</param>
    public static void RequireDeclared(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        IReadOnlyList<string>? except,
        DocumentParseContext reading
    )
    {
        if (config.Privacy is null)
            return;

        var isGraph = start?.Graph is not null;
        var statistics = dataset.Statistics[0].Columns.ToDictionary(column => column.Column);
        var listed = ListFeatures(config)
            .Where(feature =>
                !isGraph
                || feature.Type is not FeatureType.Number
                || config.Outputs.Any(output => output.Column == feature.Column)
            )
            .ToList();

        // Leaving these out silently could train a model on next to nothing.
        var unchosen = dataset
            .Schema.Where(column =>
                !isGraph
                && except?.Contains(column.Name) is false
                && PublicColumns.NeedsDeclaration(column)
                && !dataset.Policy!.Columns.ContainsKey(column.Name)
                && !listed.Exists(feature => feature.Column == column.Name)
            )
            .Select(column => (Column: column.Name, Type: DefaultTypeOf(column)))
            .ToList();
        var missing = unchosen
            .Concat(listed)
            .Where(feature => statistics.ContainsKey(feature.Column))
            .Select(feature =>
                (feature.Column, Example: FindMissing(feature.Type, statistics[feature.Column]))
            )
            .Where(feature => feature.Example is not null)
            .DistinctBy(feature => feature.Column)
            .Select(feature => $"{feature.Column}: {feature.Example}")
            .ToList();
        if (missing.Count == 0)
            return;

        var more = missing.Count > MaxListed ? $", and {missing.Count - MaxListed:N0} more" : "";
        var alternative =
            unchosen.Count > 0 ? " Exclude unwanted columns with input_features.except." : "";
        reading.ReportKey(
            "privacy",
            $"a model with a privacy guarantee may not take ranges or categories from the rows. Declare them under privacy.columns, with publicly known values in place of these examples: {string.Join(", ", missing.Take(MaxListed))}{more}.{alternative}"
        );
    }

    /// <summary>Lists the columns that the inputs and outputs read.</summary>
    public static IEnumerable<(string Column, FeatureType Type)> ListFeatures(
        TrainingConfig config
    ) =>
        config
            .Inputs.Select(input => (input.Column, input.Type))
            .Concat(
                config
                    .Outputs.Select(output => (output.Column, output.Type))
                    .Where(output => output.Type is not FeatureType.Loss)
            );

    private static FeatureType DefaultTypeOf(DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.Text => FeatureType.Category,
            ColumnKind.Date => FeatureType.Date,
            _ => FeatureType.Number,
        };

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
}
