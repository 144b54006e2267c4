namespace OrleansMl.Core.Reports;

/// <summary>A model's predictions for some rows, in their order.</summary>
/// <param name="Values">The predicted class as an index into <see cref="ReportContext.Classes"/>, with any decision threshold applied; or the predicted number.</param>
/// <param name="Probabilities">Rows × classes; null for a regression, and for a classifier that returns no probabilities.</param>
/// <param name="ClassCount">The number of classes; 0 for a regression.</param>
public sealed record ReportPredictions(double[] Values, double[]? Probabilities, int ClassCount)
{
    /// <summary>Probabilities are clipped to this minimum in the cross-entropy.</summary>
    public const double MinProbability = 1e-15;

    /// <summary>The name of what <see cref="Losses"/> returns.</summary>
    public string LossName =>
        this switch
        {
            { ClassCount: 0 } => "squared error",
            { Probabilities: null } => "0/1 loss",
            _ => "log loss",
        };

    /// <summary>Returns one row's probability of a class; without probabilities, 1 for the predicted class and 0 for the others.</summary>
    public double ProbabilityOf(int row, int label)
    {
        if (Probabilities is not null)
            return Probabilities[(row * ClassCount) + label];
        return (int)Values[row] == label ? 1 : 0;
    }

    /// <summary>Returns each row's loss: the cross-entropy, the 0/1 loss without probabilities, or the squared error of a regression.</summary>
    public double[] Losses(double[] targets)
    {
        ArgumentNullException.ThrowIfNull(targets);
        return [.. targets.Select(LossOf)];
    }

    private double LossOf(double target, int row)
    {
        if (ClassCount == 0)
            return (Values[row] - target) * (Values[row] - target);
        var probability = ProbabilityOf(row, (int)target);
        return Probabilities is null
            ? 1 - probability
            : -Math.Log(Math.Max(probability, MinProbability));
    }
}
