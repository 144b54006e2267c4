using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Measures how much of a correction is signal, which no batch can tell before the correction has been served.</summary>
/// <remarks>
/// The rows are dealt into two folds, and a correction of each predicts the other. The factor with the lowest loss on these predictions
/// is near 0 if the correction has fitted noise, and near 1 after a drift. The folds take turns in short runs of rows, so that both
/// cover the same time, while neighbors, which are often near copies, mostly stay together.
/// </remarks>
internal static class CrossFitting
{
    private const int RunsPerHalfLife = 4;
    private const int MinFoldRows = 30;
    private const int Steps = 10;

    /// <summary>Returns each output's best factor; 1 if the rows are too few for two folds.</summary>
    /// <param name="model">The model.</param>
    /// <param name="take">Returns a new table of some of the correction's weighted rows, with the stable model's scores as offsets.</param>
    /// <param name="ages">Each row's number of newer rows.</param>
    /// <param name="halfLife">The half-life of the weights, in rows.</param>
    /// <param name="grow">Grows a correction.</param>
    public static double[] FindFactors(
        ModelPlan model,
        Func<int[], SplitTable> take,
        double[] ages,
        double halfLife,
        Func<SplitTable, HeadTrees[]> grow
    )
    {
        var run = Math.Max(1, halfLife / RunsPerHalfLife);
        var folds = Enumerable
            .Range(0, ages.Length)
            .GroupBy(row => (int)(ages[row] / run) % 2)
            .Select(fold => fold.ToArray())
            .ToList();
        if (folds is not [{ Length: >= MinFoldRows } first, { Length: >= MinFoldRows } second])
            return [.. model.Heads.Select(_ => 1.0)];

        var ofFirst = grow(take(first));
        var ofSecond = grow(take(second));
        var both = take([.. first, .. second]);
        var firstRows = take(first);
        var secondRows = take(second);
        return [.. model.Heads.Select((_, head) => FindFactor(head))];

        double FindFactor(int head)
        {
            double[] corrections =
            [
                .. ofSecond[head].Predict(firstRows),
                .. ofFirst[head].Predict(secondRows),
            ];
            var stable = both.Targets[head].Offsets!;
            return Enumerable
                .Range(0, Steps + 1)
                .Select(step => (double)step / Steps)
                .MinBy(factor =>
                    both.Loss(model, head, RowTables.Add(stable, factor, corrections))
                );
        }
    }
}
