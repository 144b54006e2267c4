using System.Buffers;
using System.Collections.Frozen;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Parses numbers with a unit: 0.8 kg, 12 months, 10k.</summary>
internal static class UnitText
{
    private const int Longest = 12;

    private static readonly SearchValues<char> NumberLetters = SearchValues.Create(
        "0123456789.,'’+-\u2212 \u00A0\u202F"
    );

    // Only these units may touch the digits or contain capitals, which excludes 3rd, 14a and "12 Elm".
    private static readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> Known = new[]
    {
        "kg",
        "g",
        "mg",
        "µg",
        "μg",
        "t",
        "lb",
        "lbs",
        "oz",
        "km",
        "m",
        "cm",
        "mm",
        "µm",
        "μm",
        "nm",
        "mi",
        "ft",
        "in",
        "yd",
        "m2",
        "m²",
        "m3",
        "m³",
        "km2",
        "km²",
        "cm2",
        "cm²",
        "cm3",
        "cm³",
        "sqm",
        "sqft",
        "ha",
        "l",
        "L",
        "ml",
        "mL",
        "cl",
        "dl",
        "gal",
        "s",
        "sec",
        "ms",
        "min",
        "h",
        "hr",
        "hrs",
        "yr",
        "yrs",
        "°C",
        "°F",
        "°",
        "℃",
        "℉",
        "K",
        "W",
        "kW",
        "MW",
        "kWh",
        "MWh",
        "V",
        "mV",
        "A",
        "mA",
        "mAh",
        "J",
        "kJ",
        "kcal",
        "cal",
        "N",
        "Nm",
        "Pa",
        "hPa",
        "kPa",
        "MPa",
        "bar",
        "psi",
        "Hz",
        "kHz",
        "MHz",
        "GHz",
        "B",
        "KB",
        "kB",
        "MB",
        "GB",
        "TB",
        "px",
        "dB",
        "cc",
        "hp",
        "PS",
        "k",
        "M",
        "mn",
        "bn",
        "Tsd",
        "Mio",
        "Mrd",
        "ppm",
        "ppb",
        "rpm",
        "bpm",
        "km/h",
        "kmh",
        "mph",
        "mpg",
        "m/s",
        "g/l",
        "g/L",
        "mg/l",
        "mg/L",
        "mg/dl",
        "mg/dL",
        "mmol/l",
        "mmol/L",
        "mmHg",
    }
        .ToFrozenSet(StringComparer.Ordinal)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Splits a cell into a candidate number and its unit.</summary>
    public static bool TryPart(
        ReadOnlySpan<char> cell,
        out ReadOnlySpan<char> number,
        out ReadOnlySpan<char> unit
    )
    {
        var at = cell.IndexOfAnyExcept(NumberLetters);
        if (at <= 0 || cell.Length - at > Longest)
        {
            unit = default;
            number = default;
            return false;
        }
        unit = cell[at..];
        number = cell[..at].TrimEnd();
        // 12A is a seat or a house more often than a current.
        return number.Length < at
            ? Known.Contains(unit) || IsWord(unit)
            : Known.Contains(unit) && unit is not "A";
    }

    // "am" and "pm" are not units.
    private static bool IsWord(ReadOnlySpan<char> unit)
    {
        if (unit is "am" or "pm")
            return false;
        foreach (var letter in unit)
            if (!char.IsLower(letter))
                return false;
        return true;
    }
}
