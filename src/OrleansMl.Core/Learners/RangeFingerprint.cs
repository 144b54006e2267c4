using System.Text.RegularExpressions;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Learners.Versions;

namespace OrleansMl.Core.Learners;

/// <summary>
/// Describes the fields and the version that keys were learned for. Earlier releases store nothing else about them, and delete the keys if
/// the text differs from theirs.
/// </summary>
internal static partial class RangeFingerprint
{
    public static string FieldsOf(LearnerSpec spec, string? actualField) =>
        EventKeys.Fold($"{spec.Online.PerKey}|{actualField}|{ReadingOf(spec)}|");

    public static string Of(string fields, BaseVersion? baseVersion, IEnumerable<string> terms) =>
        $"{fields}{baseVersion?.Version}|{baseVersion?.File}|{string.Join(',', terms)}";

    /// <summary>Returns the history of keys that an earlier release stored.</summary>
    public static VersionHistory ToHistory(string fingerprint, int terms)
    {
        var parts = Parts().Match(fingerprint).Groups;
        var names = parts["terms"].Value.Split(',');

        // A name with a comma makes the list ambiguous.
        if (names.Length != terms)
            names =
            [
                .. Enumerable
                    .Range(0, terms)
                    .Select(j => j < CorrectionTerms.Fixed ? names[j] : $"#{j}"),
            ];

        var history = new VersionHistory();
        history.BaseVersions.Add(
            new()
            {
                Id = 0,
                Version = ModelVersionId.Parse(parts["version"].Value, provider: null),
                File = parts["file"].Value,
                Layout = history.AddLayout(names),
            }
        );
        return history;
    }

    // A detector's patterns depend on its clock, and on whether they describe a value or its increase.
    private static string? ReadingOf(LearnerSpec spec) =>
        spec.Anomalies switch
        {
            null => null,
            { TimeZone: null or "UTC", Counter: false } => LearnerSettings.TimeField(spec),
            var settings =>
                $"{LearnerSettings.TimeField(spec)};{settings.TimeZone ?? "UTC"};{settings.Counter}",
        };

    [GeneratedRegex(
        @"\|(?<version>[^|]+@\d+)\|(?<file>[^|]*)\|(?<terms>offset,.*)",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout.Infinite
    )]
    private static partial Regex Parts();
}
