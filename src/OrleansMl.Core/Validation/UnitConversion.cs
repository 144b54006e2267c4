using System.Collections.Frozen;

namespace OrleansMl.Core.Validation;

/// <summary>Converts between the units of one quantity that differ by an exact factor.</summary>
public static class UnitConversion
{
    // Each quantity has a small base, so that most factors are exact. Months, gallons and degrees have no single factor.
    private static readonly FrozenDictionary<string, (int Quantity, double Factor)>.AlternateLookup<
        ReadOnlySpan<char>
    > Units = new (string Names, double Factor)[][]
    {
        [
            ("µg μg", 1),
            ("mg", 1e3),
            ("g", 1e6),
            ("kg", 1e9),
            ("t", 1e12),
            ("oz", 28_349_523.125),
            ("lb lbs", 453_592_370),
        ],
        [
            ("nm", 1),
            ("µm μm", 1e3),
            ("mm", 1e6),
            ("cm", 1e7),
            ("m", 1e9),
            ("km", 1e12),
            ("in", 254e5),
            ("ft", 3_048e5),
            ("yd", 9_144e5),
            ("mi", 1_609_344e6),
        ],
        [("cm2 cm²", 1), ("sqft", 929.0304), ("m2 m² sqm", 1e4), ("ha", 1e8), ("km2 km²", 1e10)],
        [("ml mL cc cm3 cm³", 1), ("cl", 10), ("dl", 100), ("l L", 1e3), ("m3 m³", 1e6)],
        [
            ("ms", 1),
            ("s sec second seconds", 1e3),
            ("min mins minute minutes", 6e4),
            ("h hr hrs hour hours", 36e5),
            ("day days", 864e5),
            ("week weeks", 6_048e5),
        ],
        [("km/h kmh", 1e6), ("mph", 1_609_344), ("m/s", 36e5)],
        [("W", 1), ("kW", 1e3), ("MW", 1e6)],
        [("J", 1), ("kJ", 1e3), ("kcal", 4_184), ("kWh", 36e5), ("MWh", 36e8)],
        [("Pa", 1), ("hPa", 100), ("kPa", 1e3), ("bar", 1e5), ("MPa", 1e6)],
        [("Hz", 1), ("kHz", 1e3), ("MHz", 1e6), ("GHz", 1e9)],
        [("k Tsd", 1), ("M mn Mio", 1e3), ("bn Mrd", 1e6)],
        [("yr yrs year years", 1)],
        [("°C ℃", 1)],
        [("°F ℉", 1)],
        [("€ EUR", 1)],
        [("£ GBP", 1)],
    }
        .SelectMany(
            (units, quantity) =>
                units.SelectMany(unit =>
                    unit.Names.Split(' ')
                        .Select(name => KeyValuePair.Create(name, (quantity, unit.Factor)))
                )
        )
        .ToFrozenDictionary(StringComparer.Ordinal)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Checks whether two spellings are one unit, such as day and days.</summary>
    public static bool AreSame(ReadOnlySpan<char> one, ReadOnlySpan<char> other) =>
        Convert(1, one, other) is 1;

    /// <summary>Returns a value in another unit; null if there is no factor between the two.</summary>
    public static double? Convert(double value, ReadOnlySpan<char> from, ReadOnlySpan<char> to)
    {
        if (from.SequenceEqual(to) || IsPlural(from, to) || IsPlural(to, from))
            return value;
        if (
            !Units.TryGetValue(from, out var source)
            || !Units.TryGetValue(to, out var target)
            || source.Quantity != target.Quantity
        )
            return null;
        return source == target ? value : value * source.Factor / target.Factor;
    }

    /// <summary>Whether numbers without their column's unit may be on another scale: 0.1 for 10%, or 10000 for 10k.</summary>
    /// <param name="largest">Their largest magnitude.</param>
    public static bool MayBeUnscaled(string unit, double largest) =>
        unit is "%"
            ? largest is > 0 and <= 1
            : largest >= 1_000 && Convert(1, unit, "k") is not null;

    private static bool IsPlural(ReadOnlySpan<char> many, ReadOnlySpan<char> one) =>
        one.Length > 1 && many.Length == one.Length + 1 && many[^1] == 's' && many.StartsWith(one);
}
