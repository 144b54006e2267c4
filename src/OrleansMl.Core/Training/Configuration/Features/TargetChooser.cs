using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Infers an output's type from its target column.</summary>
internal static class TargetChooser
{
    /// <summary>The maximum number of distinct integers to treat as classes.</summary>
    private const int MaxNumberedClasses = 10;

    /// <summary>The minimum average number of training rows per integer class.</summary>
    private const int MinRowsPerClass = 5;

    /// <summary>Returns one output per target column.</summary>
    /// <param name="dataset">The dataset, including training statistics.</param>
    /// <param name="findsTags">Whether tag lists become multi-label targets. Otherwise each distinct list is a class.</param>
    /// <exception cref="InvalidInputException">No target is given, or a target is missing or cannot be predicted.</exception>
    public static IReadOnlyList<(string Column, string Name, FeatureType Type)> Choose(
        DatasetManifest dataset,
        IReadOnlyList<string> targets,
        bool findsTags = false
    )
    {
        string[] columns = [.. dataset.Schema.Select(column => column.Name)];
        if (targets.Count == 0 || targets.Contains(null!))
            throw new InvalidInputException(
                $"Specify the target column to predict. The columns of {dataset.Id} are {Listed(columns)}."
            );
        if (targets.FirstOrDefault(target => !columns.Contains(target)) is { } unknown)
            throw new InvalidInputException(
                $"{dataset.Id} has no column '{unknown}'{(NearestName.Find(unknown, columns) is { } nearest ? $"; did you mean '{nearest}'?" : $"; its columns are {Listed(columns)}.")}"
            );
        var names = new FeatureNames([]).Of([.. targets.Distinct()]);
        return
        [
            .. targets
                .Distinct()
                .Select(target => (target, names[target], TypeOf(dataset, target, findsTags))),
        ];
    }

    private static FeatureType TypeOf(DatasetManifest dataset, string target, bool findsTags)
    {
        var train = dataset
            .Statistics.FirstOrDefault(s => s.Split == "train")
            ?.Columns.FirstOrDefault(c => c.Column == target);
        return dataset.Schema.First(c => c.Name == target).Kind switch
        {
            ColumnKind.Boolean => FeatureType.Binary,
            ColumnKind.Text when findsTags && train is not null && TagTexts.IsIn(train) =>
                FeatureType.Tags,
            ColumnKind.Text => FeatureType.Category,
            ColumnKind.Number => FeatureType.Number,
            ColumnKind.Integer => train switch
            {
                { ValuesTruncated: false, Minimum: 0, Maximum: 1 } => FeatureType.Binary,
                { ValuesTruncated: false, Values.Count: > 1 and <= MaxNumberedClasses }
                    when train.Count >= MinRowsPerClass * train.Values.Count =>
                    FeatureType.Category,
                _ => FeatureType.Number,
            },
            var kind => throw new InvalidInputException(
                $"The target column '{target}' contains {$"{kind}".ToLowerInvariant()}s, which can't be predicted. Choose a numeric, text or boolean column."
            ),
        };
    }

    private static string Listed(string[] columns) =>
        string.Join(", ", columns.Take(30).Select(c => $"'{c}'"))
        + (columns.Length > 30 ? $" and {columns.Length - 30} more" : "");
}
