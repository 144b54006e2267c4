using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Votes;

/// <summary>Describes what is remarkable about a labeling's votes.</summary>
internal static class VoteNotes
{
    private const int MaxNamed = 10;

    public static IReadOnlyList<string> Computed(IReadOnlyList<FunctionVotes> votes) =>
        [
            .. votes
                .Where(function => function.ComputedRows > 0)
                .Select(function => function.Function.Name),
        ];

    public static IEnumerable<string> Of(
        ResolvedLabeling resolved,
        IReadOnlyList<FunctionVotes> votes
    )
    {
        var rows = resolved.Dataset.Rows;
        if (
            votes.FirstOrDefault(function =>
                function.ComputedRows > 0 && function.ComputedRows < rows
            ) is
            { } partial
        )
            yield return $"Only {partial.ComputedRows:N0} of {rows:N0} rows were new. For the other rows, the labeling functions' cached votes were reused.";

        foreach (var function in votes.Where(function => function.FailedRows > 0))
            yield return $"Function '{function.Function.Name}' abstains on {Plurals.Count(function.FailedRows, "row")} that its model could not score. Run 'oml job create' with that model to see why.";

        var silent = votes
            .Where(function => !function.Votes.AsSpan().ContainsAnyExcept(LabelClasses.None))
            .ToList();
        if (silent.Count > 0)
            yield return $"Functions that never vote: {List(silent.Select(function => function.Function.Name))}.";

        var unvoted = resolved
            .Labeling.Classes.Where(
                (_, i) => !votes.Any(function => function.Votes.AsSpan().Contains((short)i))
            )
            .ToList();
        if (votes.Count > 0 && unvoted.Count > 0)
            yield return $"Classes that no function votes for: {List(unvoted)}. Add a function for each class.";
    }

    public static string List(IEnumerable<string> names)
    {
        var all = names.ToList();
        return string.Join(", ", all.Take(MaxNamed))
            + (all.Count > MaxNamed ? $" and {all.Count - MaxNamed} more" : "");
    }
}
