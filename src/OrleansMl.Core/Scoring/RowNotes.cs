using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Scoring;

/// <summary>Collects notes about scored rows in bounded memory.</summary>
public static class RowNotes
{
    /// <summary>Merges the notes of two consecutive row ranges.</summary>
    public static JobNotes? Join(JobNotes? first, JobNotes? second)
    {
        if (first is null || second is null)
            return first ?? second;
        return new JobNotes
        {
            ColumnMatch = first.ColumnMatch ?? second.ColumnMatch,
            Increment = first.Increment ?? second.Increment,
            UnitWarnings = first.UnitWarnings ?? second.UnitWarnings,
            BlockedDataWarning = first.BlockedDataWarning ?? second.BlockedDataWarning,
            Compute = first.Compute is null
                ? second.Compute
                : [.. first.Compute.Union(second.Compute ?? []).Take(JobNotes.MaxNamed)],
            Features = FeatureJoinSummary.Combine(first.Features, second.Features),
            UnansweredRows = first.UnansweredRows + second.UnansweredRows,
            Unanswered = [.. first.Unanswered.Concat(second.Unanswered).Take(JobNotes.MaxNamed)],
            Imputed = Imputations.Combine(first.Imputed, second.Imputed),
            ImplausibleValues = first.ImplausibleValues + second.ImplausibleValues,
            FirstImplausible = first.FirstImplausible ?? second.FirstImplausible,
            UnseenValues = first.UnseenValues + second.UnseenValues,
            Unseen =
            [
                .. first
                    .Unseen.Concat(second.Unseen)
                    .GroupBy(unseen => (unseen.Column, unseen.Value))
                    .Take(JobNotes.MaxNamed)
                    .Select(group => group.First() with { Rows = group.Sum(u => u.Rows) }),
            ],
        };
    }

    /// <summary>Formats the notes as sentences.</summary>
    public static IEnumerable<string> Sentences(JobNotes? notes)
    {
        if (notes is null)
            yield break;
        if (notes.Increment is { } increment)
            yield return increment;
        if (notes.BlockedDataWarning is { } blocked)
            yield return blocked;
        foreach (var warning in notes.UnitWarnings ?? [])
            yield return $"{warning}.";
        if (notes.ColumnMatch is { } match)
            yield return match;
        foreach (var sentence in notes.Compute ?? [])
            yield return sentence;
        if (notes.Features is { } features)
            yield return $"{features}";
        if (notes.UnansweredRows > 0)
            yield return $"{Count(notes.UnansweredRows, "row has", "rows have")} no prediction{More(notes.UnansweredRows, notes.Unanswered.Count)}: {string.Join("; ", notes.Unanswered)}.";
        if (Imputations.Summarize(notes.Imputed) is { } imputed)
            yield return imputed;
        if (notes.ImplausibleValues > 0)
            yield return $"{Count(notes.ImplausibleValues, "value was", "values were")} scored but implausible. For example, {notes.FirstImplausible}.";
        if (notes.UnseenValues > 0)
            yield return $"{Count(notes.UnseenValues, "value was", "values were")} scored but never seen in training{More(notes.UnseenValues, notes.Unseen.Sum(u => u.Rows))}: {string.Join("; ", notes.Unseen)}.";
    }

    private static string Count(long count, string one, string many) =>
        $"{count:N0} {(count == 1 ? one : many)}";

    private static string More(long all, long named) => all > named ? ", including" : "";
}
