namespace OrleansMl.Core.Training.Metrics;

/// <summary>The metrics of classification and regression, which named tasks may report too.</summary>
public static class CommonMetrics
{
    public static MetricInfo RocAuc { get; } = new(MetricNames.RocAuc, "ROC AUC");

    public static MetricInfo PrAuc { get; } = new(MetricNames.PrAuc, "PR AUC");

    public static MetricInfo Rmse { get; } =
        MetricInfo.Error(MetricNames.RootMeanSquaredError, "RMSE");

    public static MetricInfo Mae { get; } =
        MetricInfo.Error(MetricNames.MeanAbsoluteError, "MAE") with
        {
            HasSteps = true,
        };

    public static MetricInfo Accuracy { get; } = new(MetricNames.Accuracy, "accuracy");

    public static MetricInfo LogLoss { get; } = MetricInfo.Error(MetricNames.LogLoss, "log loss");

    public static MetricInfo Precision { get; } = new(MetricNames.Precision, "precision");

    public static MetricInfo Recall { get; } = new(MetricNames.Recall, "recall");

    public static MetricInfo Pinball { get; } =
        MetricInfo.Error(MetricNames.Pinball, "pinball loss");

    public static MetricInfo Loss { get; } =
        MetricInfo.Error(MetricNames.Loss, "loss", double.NegativeInfinity);

    public static MetricInfo MicroF1 { get; } = new(MetricNames.MicroF1, "micro F1");

    /// <summary>The mean of the prediction minus the true value. It is a diagnostic that ranks no models, so <see cref="All"/> omits it.</summary>
    public static MetricInfo Bias { get; } =
        new("bias", "bias", double.NegativeInfinity, double.PositiveInfinity)
        {
            Scale = MetricScale.Difference,
            Target = MetricTarget.Nominal,
        };

    /// <summary>All of them, the most informative first.</summary>
    internal static IReadOnlyList<MetricInfo> All { get; } =
    [
        MicroF1,
        new(MetricNames.MicroPrecision, "micro precision"),
        new(MetricNames.MicroRecall, "micro recall"),
        new(MetricNames.Matched, "matched views"),
        MetricInfo.Error(MetricNames.PoissonDeviance, "Poisson deviance"),
        MetricInfo.Error(MetricNames.TweedieDeviance, "Tweedie deviance"),
        Pinball,
        new(MetricNames.Covered, "quantile coverage") { Target = MetricTarget.Nominal },
        RocAuc,
        Accuracy,
        new(MetricNames.F1, "F1"),
        new(MetricNames.MacroF1, "macro F1"),
        LogLoss,
        PrAuc,
        Rmse,
        Mae,
        new(MetricNames.R2, "R²", double.NegativeInfinity),
        Precision,
        Recall,
        new(MetricNames.MacroPrecision, "macro precision"),
        new(MetricNames.MacroRecall, "macro recall"),
        MetricInfo.Error(MetricNames.ClassesOff, "mean distance in classes"),
        MetricInfo.Error(MetricNames.Forgetting, "forgetting", double.NegativeInfinity),
        Loss,
    ];
}
