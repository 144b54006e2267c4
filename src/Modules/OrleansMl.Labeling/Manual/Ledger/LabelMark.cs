namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>One person's label or skip of a row, or the row's review decision.</summary>
/// <param name="Annotator">The person.</param>
/// <param name="Label">The class; null for a skip.</param>
/// <param name="IsDecision">Whether it is the review decision.</param>
public sealed record LabelMark(string Annotator, string? Label, bool IsDecision)
{
    /// <summary>Whether it counts in the majority and in agreement statistics.</summary>
    public bool IsVote => Label is not null && !IsDecision;

    /// <summary>Returns a row's label: its review decision, or else its most frequent label. Null for a tie, and without labels.</summary>
    public static string? Resolve(LabelMark[] marks)
    {
        ArgumentNullException.ThrowIfNull(marks);
        if (marks is [var only])
            return only.Label;
        if (Array.Find(marks, mark => mark.IsDecision) is { } decision)
            return decision.Label;

        var counts = marks
            .Where(mark => mark.IsVote)
            .CountBy(mark => mark.Label!, StringComparer.Ordinal)
            .OrderByDescending(count => count.Value)
            .ToList();
        return counts switch
        {
            [] => null,
            [var first, var second, ..] when first.Value == second.Value => null,
            [var first, ..] => first.Key,
        };
    }

    /// <summary>Returns whether people gave a row different labels and no review has decided it.</summary>
    public static bool IsDisputed(LabelMark[] marks) =>
        marks is [_, _, ..]
        && !Array.Exists(marks, mark => mark.IsDecision)
        && marks.Where(mark => mark.IsVote).DistinctBy(mark => mark.Label).Skip(1).Any();
}
