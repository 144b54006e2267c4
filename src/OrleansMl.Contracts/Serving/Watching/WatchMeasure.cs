namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A metric of a monitored model version.</summary>
[GenerateSerializer]
[Alias("oml.WatchMeasure")]
public enum WatchMeasure
{
    /// <summary>
    /// The population stability index of an input or output against the reference data, where 0 means identical distributions.
    /// </summary>
    Psi = 0,

    /// <summary>The base-2 Jensen-Shannon distance to the reference data, from 0 (identical) to 1.</summary>
    JensenShannon = 1,

    /// <summary>
    /// Compares how often each bin or category occurs in live data and in reference data. The result is the largest difference in
    /// relative frequency, 0 to 1.
    /// </summary>
    LInfinity = 2,

    /// <summary>The fraction of missing values in live requests minus the fraction in the reference data, from −1 to 1.</summary>
    MissingDifference = 3,

    /// <summary>The fraction of rows that are outliers, 0 to 1, measured for the whole model instead of per input.</summary>
    OutlierShare = 4,

    /// <summary>The fraction of correct predictions, 0 to 1, computed for the whole model from reported ground truth.</summary>
    Accuracy = 5,

    /// <summary>The mean negative log-probability of the true class, in nats, computed from reported ground truth.</summary>
    LogLoss = 6,

    /// <summary>
    /// The Brier score, computed from reported ground truth. It is the mean squared error of the predicted probabilities, summed over the
    /// classes, and ranges from 0 to 2. For a binary classifier, model reports count only one class, so their <c>brier</c> is half this
    /// value.
    /// </summary>
    Brier = 7,

    /// <summary>
    /// The expected calibration error (0 to 1), computed from reported ground truth. It is the mean gap between confidence and accuracy
    /// over ten confidence bins. For a binary classifier, a model report can show a different value (<c>ece</c>). The report uses the
    /// probability of the positive class, whereas monitoring uses that of the predicted class.
    /// </summary>
    CalibrationError = 8,

    /// <summary>The mean absolute error of the predictions, computed from reported ground truth.</summary>
    MeanAbsoluteError = 9,

    /// <summary>The root mean squared error of the predictions, computed from reported ground truth.</summary>
    RootMeanSquareError = 10,

    /// <summary>
    /// The fraction of rows flagged as out of distribution, 0 to 1. It is measured for the whole model, not per input.
    /// </summary>
    OutOfDistributionShare = 11,
}
