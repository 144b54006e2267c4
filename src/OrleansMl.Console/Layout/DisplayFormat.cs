using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Console.Layout;

/// <summary>Formats values for display.</summary>
internal static class DisplayFormat
{
    private static readonly string[] ByteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

    /// <summary>The placeholder for an unknown value.</summary>
    public const string None = "–";

    /// <summary>Formats an integer with thousands separators.</summary>
    public static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Formats a number with four significant digits.</summary>
    public static string Number(double? value) =>
        value switch
        {
            null => None,
            0 => "0",
            { } v when !double.IsFinite(v) => v.ToString(CultureInfo.InvariantCulture),
            { } v when Math.Abs(v) is >= 1e-4 and < 1e6 => v.ToString(
                Math.Abs(v) >= 1000 ? "0" : "0.####",
                CultureInfo.InvariantCulture
            ),
            { } v => v.ToString("0.###e+0", CultureInfo.InvariantCulture),
        };

    /// <summary>Formats a fraction from 0 to 1 as a percentage.</summary>
    public static string Share(double share) =>
        share.ToString(share is > 0 and < 0.01 ? "0.##%" : "0.#%", CultureInfo.InvariantCulture);

    /// <summary>Formats a duration in a suitable unit.</summary>
    public static string Seconds(double? seconds) =>
        seconds switch
        {
            null => None,
            0 => "0 s",
            < 1e-3 => $"{seconds * 1e6:0} µs",
            < 0.01 => $"{seconds * 1e3:0.##} ms",
            < 0.1 => $"{seconds * 1e3:0.#} ms",
            < 1 => $"{seconds * 1e3:0} ms",
            < 60 => $"{seconds:0.#} s",
            < 3600 => $"{Math.Floor(seconds.Value / 60):0} min {seconds % 60:0} s",
            _ => $"{Math.Floor(seconds.Value / 3600):0} h {seconds % 3600 / 60:0} min",
        };

    /// <summary>Formats a size in a suitable unit.</summary>
    public static string Bytes(long bytes)
    {
        var value = (double)bytes;
        var unit = 0;
        while (value >= 1024 && unit < ByteUnits.Length - 1)
        {
            value = value / 1024;
            unit = unit + 1;
        }
        return $"{value.ToString(unit == 0 ? "0" : "0.#", CultureInfo.InvariantCulture)} {ByteUnits[unit]}";
    }

    /// <summary>Returns the mean duration in seconds, or null if there are no samples.</summary>
    public static double? Mean(Contracts.Serving.DurationStatistics of) =>
        of.Count == 0 ? null : of.Nanoseconds / 1e9 / of.Count;

    /// <summary>Formats an enum value as words: <c>RolledBack</c> becomes "rolled back".</summary>
    public static string Words(Enum value) =>
        value is Contracts.Flows.FlowStepPhase.Refused
            ? "rejected"
            : JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()).Replace('-', ' ');
}
