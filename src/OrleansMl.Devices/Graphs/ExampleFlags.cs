using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using OrleansMl.Updates.Values;

namespace OrleansMl.Devices.Graphs;

/// <summary>Finds the values of a usable example that are out of range, and its unknown categories.</summary>
internal static class ExampleFlags
{
    /// <summary>Returns the keys of the update's metadata under which an example counts.</summary>
    /// <param name="manifest">The job's manifest.</param>
    /// <param name="cells">The example's inputs, followed by its targets.</param>
    public static IEnumerable<string> Find(DeviceManifest manifest, IReadOnlyList<Cell> cells)
    {
        foreach (var (input, cell) in manifest.Inputs.Zip(cells))
        {
            if (IsOutside(cell, input.Datatype, input.Range))
                yield return $"flagged.bounded.{input.Name}";
            if (input.Values is { Count: > 0 } known && HasUnknown(cell, Vocabulary.Of(known)))
                yield return $"flagged.unknown.{input.Name}";
        }

        foreach (var (target, cell) in manifest.Targets.Zip(cells.Skip(manifest.Inputs.Count)))
        {
            if (IsOutside(cell, target.Datatype ?? "FP32", target.Range))
                yield return $"flagged.bounded.{target.Name}";
        }
    }

    // A missing value is NaN, which fails both comparisons.
    private static bool IsOutside(Cell cell, string datatype, DeviceRange? range) =>
        range is not null
        && NumbersOf(cell, datatype).Any(number => number < range.Min || number > range.Max);

    private static bool HasUnknown(Cell cell, Vocabulary known)
    {
        var categories = cell.Strings
            ?? IntegersOf(cell).Select(integer => integer.ToString(CultureInfo.InvariantCulture));
        return categories.Any(category => category.Length > 0 && known.IndexOf(category) < 0);
    }

    private static IEnumerable<double> NumbersOf(Cell cell, string datatype) =>
        datatype switch
        {
            "FP32" => Read<float>(cell).Select(number => (double)number),
            "FP64" => Read<double>(cell),
            "INT64" => IntegersOf(cell).Select(integer => (double)integer),
            _ => [],
        };

    /// <summary>Returns the integers that are not missing.</summary>
    private static IEnumerable<long> IntegersOf(Cell cell) =>
        Read<long>(cell).Where(integer => integer != long.MinValue);

    private static T[] Read<T>(Cell cell)
        where T : unmanaged => MemoryMarshal.Cast<byte, T>(cell.Data.Span).ToArray();
}
