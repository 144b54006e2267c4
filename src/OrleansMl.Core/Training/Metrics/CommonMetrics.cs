namespace OrleansMl.Core.Training.Metrics;

/// <summary>The metrics of classification and regression, which named tasks may report too.</summary>
public static class CommonMetrics
{
    public static MetricInfo RocAuc { get; } = new(MetricNames.RocAuc, "ROC AUC");

    public static MetricInfo PrAuc { get; } = new(MetricNames.PrAuc, "PR AUC");

    public static MetricInfo Rmse { get; } =
        MetricInfo.Error(MetricNames.RootMeanSquaredError, "RMSE");

    public static MetricInfo Mae { get; } = MetricInfo.Error(MetricNames.MeanAbsoluteError, "MAE");

    /// <summary>All of them, the most informative first.</summary>
    internal static IReadOnlyList<MetricInfo> All { get; } =
    [
        new(MetricNames.MicroF1, "micro F1"),
        new(MetricNames.MicroPrecision, "micro precision"),
        new(MetricNames.MicroRecall, "micro recall"),
        new(MetricNames.Matched, "matched views"),
        MetricInfo.Error(MetricNames.PoissonDeviance, "Poisson deviance"),
        MetricInfo.Error(MetricNames.TweedieDeviance, "Tweedie deviance"),
        MetricInfo.Error(MetricNames.Pinball, "pinball loss"),
        new(MetricNames.Covered, "quantile coverage"),
        RocAuc,
        new(MetricNames.Accuracy, "accuracy"),
        new(MetricNames.F1, "F1"),
        new(MetricNames.MacroF1, "macro F1"),
        MetricInfo.Error(MetricNames.LogLoss, "log loss"),
        PrAuc,
        Rmse,
        Mae,
        new(MetricNames.R2, "R²", double.NegativeInfinity),
        new(MetricNames.Precision, "precision"),
        new(MetricNames.Recall, "recall"),
        new(MetricNames.MacroPrecision, "macro precision"),
        new(MetricNames.MacroRecall, "macro recall"),
        MetricInfo.Error(MetricNames.ClassesOff, "mean distance in classes"),
        MetricInfo.Error(MetricNames.Forgetting, "forgetting", double.NegativeInfinity),
        MetricInfo.Error(MetricNames.Loss, "loss", double.NegativeInfinity),
    ];
}
