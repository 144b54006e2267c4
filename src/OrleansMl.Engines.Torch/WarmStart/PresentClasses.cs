using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>Finds the classes present in the training rows. Absent classes are excluded from the loss, since these rows are no evidence against them.</summary>
internal static class PresentClasses
{
    /// <summary>Returns each output's present classes; null if all are present or the output has no classes.</summary>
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
