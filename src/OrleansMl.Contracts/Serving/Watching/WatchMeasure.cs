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

    /// <summary>The largest difference between live and reference data in the relative frequency of any bin or category, 0 to 1.</summary>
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
    /// The Brier score (0 to 2): the mean squared error of the predicted probabilities against reported ground truth, summed over
    /// classes. For a binary classifier, model reports count only one class, so their <c>brier</c> is half this value.
    /// </summary>
    Brier = 7,

    /// <summary>
    /// The expected calibration error (0 to 1): the mean gap between confidence and accuracy over ten confidence bins, computed from
    /// reported ground truth. For a binary classifier, a model report can show a different value (<c>ece</c>). The report uses the
    /// probability of the positive class, whereas monitoring uses that of the predicted class.
    /// </summary>
    CalibrationError = 8,

    /// <summary>The mean absolute error of the predictions, computed from reported ground truth.</summary>
    MeanAbsoluteError = 9,

    /// <summary>The root mean squared error of the predictions, computed from reported ground truth.</summary>
    RootMeanSquareError = 10,

    /// <summary>
    /// The fraction of rows that are far from the reference data, 0 to 1, measured for the whole model instead of per input.
    /// </summary>
    OutOfDistributionShare = 11,
}
