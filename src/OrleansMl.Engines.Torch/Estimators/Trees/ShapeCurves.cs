using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The held-out loss of one shape of trees after each round, summed over the folds so far.</summary>
internal sealed class ShapeCurves(ModelPlan model, TreesConfig trees)
{
    /// <summary>Keeps the evidence of an exact fit finite.</summary>
    private const double MinLossRatio = 1e-12;

    private readonly double[][] _sums =
    [
        .. model.Heads.Select(_ => new double[trees.NumIterations + 1]),
    ];

    private int _rows;

    public TreesConfig Trees => trees;

    /// <summary>The evidence of all outputs.</summary>
    public double Evidence => Enumerable.Range(0, _sums.Length).Sum(EvidenceOf);

    /// <summary>Adds a fold. A curve that stopped early continues at its last loss.</summary>
    /// <param name="curves">Each output's mean loss before the first round, and after each round.</param>
    /// <param name="rows">The fold's held-out rows.</param>
    public void Add(IReadOnlyList<IReadOnlyList<double>> curves, int rows)
    {
        _rows += rows;
        foreach (var (sums, curve) in _sums.Zip(curves))
        {
            for (var round = 0; round < sums.Length; round++)
                sums[round] += rows * curve[Math.Min(round, curve.Count - 1)];
        }
    }

    /// <summary>Returns the rounds with an output's lowest loss.</summary>
    public int RoundsOf(int head) => Array.IndexOf(_sums[head], _sums[head].Min());

    /// <summary>
    /// Returns the log-likelihood that those rounds gain over a constant. For classes that is the difference of the summed losses. A number's
    /// loss has an unknown scale, and fitting the scale gives half the rows times the logarithm of the losses' ratio.
    /// </summary>
    public double EvidenceOf(int head)
    {
        var constant = _sums[head][0];
        var best = _sums[head].Min();
        if (!(best < constant))
            return 0;

        return model.Heads[head].Type is FeatureType.Number
            ? _rows / 2.0 * Math.Log(constant / Math.Max(best, MinLossRatio * constant))
            : constant - best;
    }
}
