using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Chooses the value that replaces a missing one at scoring time, for a column that had no missing values in training.</summary>
internal static class ImputedValues
{
    /// <summary>Returns the value as it would be written in a CSV file; null if the model learned from missing values or must reject them.</summary>
    /// <param name="input">The input's configuration.</param>
    /// <param name="earlier">The same input of a warm start's version, or null.</param>
    public static string? Of(
        InputFeatureConfig input,
        PlannedColumn column,
        InputTransform transform,
        InputPlan? earlier,
        TrainingConfig config
    )
    {
        var isRejected =
            input.Preprocessing.Missing is MissingValueKind.Refuse
            && column.Reading.Places.ContainsKey($"{column.Path}.preprocessing.missing");
        var wasLearned =
            earlier is { ImputedValue: null } && PlanSignature.Input(earlier).AllowsMissing;
        if (isRejected || wasLearned || column.Train.Missing > 0)
            return null;

        return transform switch
        {
            // The graph fills numbers and booleans with the same value, so missing ones in the test split are scored alike.
            NumberTransform number => Format(
                number,
                double.IsNaN(number.Fill) ? column.Train.Mean ?? 0 : number.Fill
            ),
            BinaryTransform binary => binary.Fill ? "true" : "false",
            _ when column.Missing > 0 => null,
            // The most frequent of many IDs is one particular entity, so an unknown value takes its place.
            CategoryTransform category when CategoryDefaults.IsId(config, column) =>
                category.FromInteger ? UnknownInteger(category) : "",
            CategoryTransform => column
                .TrainCounts.OrderByDescending(count => count.Value)
                .ThenBy(count => count.Key, StringComparer.Ordinal)
                .First()
                .Key,
            DateTransform date => Format(date, (long)(column.Train.Mean ?? 0)),
            TextTransform or TagsTransform => "",
            _ => null,
        };
    }

    private static string UnknownInteger(CategoryTransform category) =>
        Enumerable
            .Range(1, category.Values.Count + 1)
            .Select(number => (-number).ToString(CultureInfo.InvariantCulture))
            .Except(category.Values, StringComparer.Ordinal)
            .First();

    private static string Format(NumberTransform number, double value) =>
        number.Datatype switch
        {
            "FP32" => ((float)value).ToString(CultureInfo.InvariantCulture),
            "FP64" => value.ToString(CultureInfo.InvariantCulture),
            _ => ((long)value).ToString(CultureInfo.InvariantCulture),
        };

    private static string Format(DateTransform date, long mean)
    {
        var unit = date.HasTimes ? DateTransform.Hour : DateTransform.Day;
        return DatasetDates.Format((long)Math.Round((double)mean / unit) * unit);
    }
}
