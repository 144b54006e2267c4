using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Keys;

/// <summary>Describes the fields and the version that keys were learned for.</summary>
internal static class RangeFingerprint
{
    public static string FieldsOf(LearnerSpec spec, string? actualField) =>
        EventKeys.Fold($"{spec.Online.PerKey}|{actualField}|{ReadingOf(spec)}|");

    public static string Of(string fields, BaseVersion? baseVersion, IEnumerable<string> terms) =>
        $"{fields}{baseVersion?.Version}|{baseVersion?.File}|{string.Join(',', terms)}";

    // A detector's patterns depend on its clock, and on whether they describe a value or its increase.
    private static string? ReadingOf(LearnerSpec spec) =>
        spec.Anomalies switch
        {
            null => null,
            { TimeZone: null or "UTC", Counter: false } => LearnerSettings.TimeField(spec),
            var settings =>
                $"{LearnerSettings.TimeField(spec)};{settings.TimeZone ?? "UTC"};{settings.Counter}",
        };
}
