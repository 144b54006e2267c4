using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>Which classes rows have. Rows can't teach that a class which none of them has is unlikely: it is left out of their loss.</summary>
internal static class PresentClasses
{
    /// <summary>For each output the classes that occur; null: all do, or it has none.</summary>
    public static IReadOnlyList<long[]?> Of(ModelPlan plan, SplitTable rows) =>
        [.. rows.Targets.Select((target, i) => Of(plan.Heads[i], target, rows.Rows))];

    private static long[]? Of(HeadPlan head, TargetColumn target, int rows)
    {
        if (target is not TargetColumn.Category category)
            return null;
        var seen = new bool[head.Classes.Count];
        for (var row = 0; row < rows; row++)
            seen[category.Classes[row][0]] = true;
        return seen.All(there => there)
            ? null
            : [.. Enumerable.Range(0, seen.Length).Where(i => seen[i]).Select(i => (long)i)];
    }
}
