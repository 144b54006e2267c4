using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Keys;

/// <summary>Reads a stored <see cref="RangeState"/>. Release 0.6.0 stored no history, so its fingerprint is converted into one.</summary>
internal static partial class RangeStateReader
{
    public static RangeState Read(string json)
    {
        var state = JsonSerializer.Deserialize<RangeState>(json, ContractsJson.Options)!;
        if (state.Effects is { } effects)
            state.History ??= ToHistory(state.Fingerprint, effects.Means.Length);
        return state;
    }

    private static VersionHistory ToHistory(string fingerprint, int terms)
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

    [GeneratedRegex(
        @"\|(?<version>[^|]+@\d+)\|(?<file>[^|]*)\|(?<terms>offset,.*)",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout.Infinite
    )]
    private static partial Regex Parts();
}
