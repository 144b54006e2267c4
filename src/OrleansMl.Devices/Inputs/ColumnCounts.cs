using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Values;

namespace OrleansMl.Devices.Inputs;

/// <summary>Counts the values of a device's examples for a statistics round.</summary>
internal static class ColumnCounts
{
    public static float[] Of(
        DeviceMeasurement measurement,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        Interruption interruption
    )
    {
        var sums = new MeasurementSums(measurement, examples.Count);
        foreach (var index in sums.Chosen)
        {
            interruption.Token.ThrowIfCancellationRequested();
            var example = examples[index];
            sums.AddValues([
                .. measurement.Columns!.Select(column =>
                    Read(RawValue.Unwrap(example?.GetValueOrDefault(column.Name)), column)
                ),
            ]);
        }
        return sums.ToValues();
    }

    /// <summary>A value of another type is returned as it is, and counts as such.</summary>
    private static object? Read(object? value, StatisticsColumn column)
    {
        var parsed = RawValue.Parse(value, isBoolean: false);
        var number = RawValue.ToNumber(parsed);
        if (parsed is null || number is double.NaN)
            return null;

        if (column.Min is null)
            return RawValue.ToText(value) is { } text
                ? Vocabulary.Spell(text, Vocabulary.Of(column.Values), isNormalized: true)
                : value;

        return number is { } finite && double.IsFinite(finite) ? finite : value!.ToString();
    }
}
