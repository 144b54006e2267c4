using OrleansMl.Core.Documents;

namespace OrleansMl.Labeling.Documents;

/// <summary>Checks that the keys of a labeling function fit together.</summary>
internal static class LabelingFunctionRules
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromMinutes(1);

    public static void Check(
        LabelingFunctionDocument function,
        IReadOnlyList<string> classes,
        string path,
        DocumentParseContext reading
    )
    {
        var kinds = function.GetKinds().ToList();
        if (kinds is not [var kind])
        {
            reading.ReportKey(
                path,
                kinds.LastOrDefault("name"),
                $"expected exactly one of the keys 'sql', 'keywords', 'regex', 'lookup', 'model', 'columns' and 'use', got {(kinds.Count == 0 ? "none" : string.Join(" and ", kinds))}."
            );
            return;
        }

        foreach (var (key, value, allowed) in OptionalKeys(function))
        {
            if (value is not null && !allowed.Contains(kind))
                reading.ReportKey(
                    path,
                    key,
                    $"this key applies only to functions of type {string.Join(", ", allowed)}, but this function has type '{kind}'. Remove the key."
                );
        }

        foreach (var (key, message) in FindErrors(function, classes))
            reading.ReportKey(path, key, message);
    }

    private static (string Key, object? Value, string[] Kinds)[] OptionalKeys(
        LabelingFunctionDocument function
    ) =>
        [
            ("name", function.Name, ["sql", "keywords", "regex", "lookup", "model", "use"]),
            ("vote", function.Vote, ["sql", "keywords", "regex", "lookup", "model"]),
            ("column", function.Column, ["keywords", "regex"]),
            ("case_sensitive", function.CaseSensitive, ["keywords", "regex"]),
            ("whole_words", function.WholeWords, ["keywords"]),
            ("timeout", function.Timeout, ["regex"]),
            ("threshold", function.Threshold, ["model"]),
            ("predicts", function.Predicts, ["model"]),
            ("abstain", function.Abstain, ["columns"]),
        ];

    private static IEnumerable<(string Key, string Message)> FindErrors(
        LabelingFunctionDocument function,
        IReadOnlyList<string> classes
    )
    {
        if (function is { Name: null, Kind: not ("columns" or "use") })
            yield return ("name", "the function needs a name.");
        if (
            function is { Name: not null, Use: { } use }
            && !use.Contains(':', StringComparison.Ordinal)
        )
            yield return (
                "name",
                $"'{use}' includes all functions of another labeling definition, but 'name' can rename only one function. Remove 'name', or select one function with {use}:FUNCTION."
            );

        if (function.Vote is { } vote && !classes.Contains(vote))
            yield return (
                "vote",
                $"'{vote}' is not one of the classes{NearestName.Hint(vote, classes)}"
            );
        if (
            function
            is { Vote: null }
                and (
                    { Kind: "keywords" or "regex" }
                    or { Predicts: not null }
                    or { Lookup.Value: null }
                )
        )
            yield return (
                "vote",
                $"the class to vote for is missing: expected one of {string.Join(", ", classes.Take(20))}."
            );
        if (function is { Vote: not null, Lookup.Value: not null })
            yield return (
                "vote",
                "'vote' and 'lookup.value' both set the class to vote for. Remove one of the two keys."
            );
        if (function.Abstain is { } abstain && classes.Contains(abstain))
            yield return (
                "abstain",
                $"'{abstain}' is a class name, so it cannot also be the value that marks an abstention."
            );

        if (function.Lookup is { Match: { } match } lookup && match.Count != lookup.Keys.Count)
            yield return (
                "lookup",
                $"'match' and 'keys' must list the same number of columns: expected {lookup.Keys.Count}, got {match.Count}."
            );
        if (function.Keywords?.Any(string.IsNullOrWhiteSpace) == true)
            yield return ("keywords", "a keyword consists only of spaces. Remove it.");
        if (function.Timeout > MaxTimeout)
            yield return (
                "timeout",
                $"expected at most 1m, got {DurationText.Format(function.Timeout.Value)}."
            );
    }
}
