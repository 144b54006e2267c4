using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures.Categories;

/// <summary>Chooses the vocabularies of categories and tags. Values are counted in the training rows if the dataset's statistics omit some.</summary>
internal static class VocabularyPlanner
{
    /// <summary>Returns the transform, or null after reporting an error.</summary>
    /// <param name="then">The same input of a warm start's version, or null.</param>
    public static CategoryTransform? Category(
        InputFeatureConfig input,
        TrainingConfig config,
        PlannedColumn column,
        PlannedColumns columns,
        InputPlan? then
    )
    {
        var keys = (CategoryPreprocessing)input.Preprocessing;
        var maxValues = CategoryDefaults.MaxValuesOf(keys, config, column, columns.Manifest, then);

        // The final fit includes the validation rows, and many IDs occur nowhere else.
        var isRefitted =
            CategoryDefaults.IsId(config, column)
            && (
                config.Family.Traits.IsSolved
                || config.CrossValidation is not null
                || config.SecondFit is SecondFit.Validation
            );
        var validation =
            isRefitted && config.Refit is not true ? columns.ValidationOf(column.Name) : null;
        var counter = new ValueCounter(column.Name, maxValues)
        {
            IncludesValidation = validation is not null,
            IncludesAllSplits = config.Refit is true,
            Since = then is null ? null : config.UpdatesSince,
        };
        var counted = Count(counter, config, column);
        var alsoCounted = counted is null ? null : validation;
        var counts = counted ?? column.TrainCounts;
        var values = MostFrequent(counts, keys.MinCount, maxValues);
        var known = config.IsUpdate ? then?.Transform as CategoryTransform : null;
        if (known is not null && counted is not null)
            return Extend(known, values, maxValues, column, columns);
        if (values.Count == 0)
            return column.Reading.Reject<CategoryTransform>(
                column.Path + ".preprocessing",
                "min_count",
                $"no value of '{column.Name}' occurs in at least {keys.MinCount:N0} training rows, so every value would be treated as unknown."
            );

        var blanks = counts.Keys.Where(string.IsNullOrWhiteSpace).ToList();
        var rows = columns.TrainRows + (alsoCounted is null ? 0 : columns.ValidationRows);
        var unknownRows =
            column.Train.Count
            + (alsoCounted?.Count ?? 0)
            - values.Concat(blanks).Sum(value => counts[value]);
        var isComplete = counted is null
            ? !column.Train.ValuesTruncated && values.Count + blanks.Count == counts.Count
            : unknownRows == 0;
        if (
            !isComplete
            && config.CountsVocabularies
            && (counted is not null || !column.Train.ValuesTruncated)
        )
            columns.Notes.Add(
                $"The vocabulary of '{column.Name}' holds its {values.Count:N0} most frequent values (preprocessing.max_values and min_count). The other values count as unknown, which affects {100.0 * unknownRows / rows:0.##}% of the training rows ({unknownRows:N0})."
            );

        // Without a listed vocabulary, serving can only normalize a value.
        var spelled = counted is null ? values : values.ConvertAll(column.FormatValue);
        values =
            isComplete && PlanSignature.CanList(spelled)
                ? spelled
                : values.ConvertAll(ValueText.Normalize);

        // Missingness can be informative. Networks still map it to the unknown index, because their weight shapes must stay compatible for
        // resuming and federation.
        var knowsMissing = !config.Family.Traits.TakesGradientSteps;
        if (knowsMissing && column.Train.Missing > 0)
            values.Add("");
        return new CategoryTransform(
            column.Kind is ColumnKind.Integer,
            values,
            AllowsMissing: column.MayBeMissing
        )
        {
            Complete = isComplete,
        };
    }

    /// <summary>Returns the transform, or null after reporting an error.</summary>
    public static TagsTransform? Tags(
        InputFeatureConfig input,
        TrainingConfig config,
        PlannedColumn column,
        PlannedColumns columns
    )
    {
        var keys = (TagPreprocessing)input.Preprocessing;
        var separator = keys.SeparatorFor(column.Train);
        var counted = Count(
            new ValueCounter(column.Name, keys.MaxValues, separator),
            config,
            column
        );
        var counts = counted
            ?? TagTexts.Count(column.Train, separator).ToDictionary(StringComparer.Ordinal);
        var tags = MostFrequent(counts, keys.MinCount, keys.MaxValues);
        if (tags.Count == 0)
            return column.Reading.Reject<TagsTransform>(
                column.Path + ".preprocessing",
                "min_count",
                $"no tag of '{column.Name}' occurs in at least {keys.MinCount:N0} training rows (using the separator '{separator}'), so every row would have the same encoding."
            );

        var ignored = 1 - ((double)tags.Sum(tag => counts[tag]) / counts.Values.Sum());
        if (
            ignored > 0
            && config.CountsVocabularies
            && (counted is not null || !column.Train.ValuesTruncated)
        )
            columns.Notes.Add(
                $"The vocabulary of '{column.Name}' holds its {tags.Count:N0} most frequent tags (preprocessing.max_values and min_count). The model ignores the others, which are {100 * ignored:0.##}% of the tags in the training rows."
            );
        return new TagsTransform(separator, tags, AllowsMissing: column.MayBeMissing);
    }

    /// <summary>Returns the values of an update's new rows that the known vocabulary lacks, as far as it has space for them.</summary>
    private static CategoryTransform Extend(
        CategoryTransform known,
        List<string> values,
        int maxValues,
        PlannedColumn column,
        PlannedColumns columns
    )
    {
        var added = values
            .Select(ValueText.Normalize)
            .Except(known.Values.Select(ValueText.Normalize))
            .ToList();
        var space = Math.Max(0, maxValues - known.Values.Count);
        if (added.Count > space)
            columns.Notes.Add(
                $"The vocabulary of '{column.Name}' is full, so {Plurals.Count(added.Count - space, "new value")} will count as unknown. Retrain on all rows, or raise preprocessing.max_values."
            );
        return new(
            column.Kind is ColumnKind.Integer,
            [.. added.Take(space)],
            AllowsMissing: column.MayBeMissing
        );
    }

    private static IReadOnlyDictionary<string, long>? Count(
        ValueCounter counter,
        TrainingConfig config,
        PlannedColumn column
    ) =>
        config.CountsVocabularies && (column.Train.ValuesTruncated || counter.IncludesValidation)
            ? config.CountValues?.Invoke(counter)
            : null;

    private static List<string> MostFrequent(
        IReadOnlyDictionary<string, long> counts,
        long minCount,
        int maxValues
    ) =>
        [
            .. counts
                .Where(value => value.Value >= minCount && !string.IsNullOrWhiteSpace(value.Key))
                .OrderByDescending(value => value.Value)
                .ThenBy(value => value.Key, StringComparer.Ordinal)
                .Take(maxValues)
                .Select(value => value.Key),
        ];
}
