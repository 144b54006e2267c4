using System.Globalization;
using System.Text.Json;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Layout;

/// <summary>Formats values for display.</summary>
internal static class DisplayFormat
{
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
        seconds is { } known ? DurationText.Describe(known) : None;

    /// <summary>Returns the mean duration in seconds, or null if there are no samples.</summary>
    public static double? Mean(Contracts.Serving.DurationStatistics of) =>
        of.Count == 0 ? null : of.Nanoseconds / 1e9 / of.Count;

    /// <summary>Formats an enum value as words: <c>RolledBack</c> becomes "rolled back".</summary>
    public static string Words(Enum value) =>
        value is Contracts.Flows.FlowStepPhase.Refused
            ? "rejected"
            : JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()).Replace('-', ' ');
}
