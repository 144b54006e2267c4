namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A metric of a monitored model version.</summary>
[GenerateSerializer]
[Alias("oml.WatchMeasure")]
public enum WatchMeasure
{
    /// <summary>The population stability index of an input or output against the reference data; 0 means identical.</summary>
    Psi = 0,

    /// <summary>The base-2 Jensen-Shannon distance to the reference data, from 0 (identical) to 1.</summary>
    JensenShannon = 1,

    /// <summary>The largest difference between the live and reference fractions of a bin or category, 0 to 1.</summary>
    LInfinity = 2,

    /// <summary>The fraction of missing values minus that of the reference data, −1 to 1.</summary>
    MissingDifference = 3,

    /// <summary>The fraction of rows that are outliers, 0 to 1. A model-level metric.</summary>
    OutlierShare = 4,

    /// <summary>The fraction of correct predictions, 0 to 1. A model-level metric, computed from outcomes.</summary>
    Accuracy = 5,

    /// <summary>The mean negative log-probability of the true class, in nats. Computed from outcomes.</summary>
    LogLoss = 6,

    /// <summary>The Brier score: the mean squared error of the predicted probabilities, summed over classes, 0 to 2. For two classes, it is twice a model report's <c>brier</c>. Computed from outcomes.</summary>
    Brier = 7,

    /// <summary>The expected calibration error: the mean gap between confidence and accuracy over ten confidence bins, 0 to 1. For two classes, a model report's <c>ece</c> uses the positive class's probability instead. Computed from outcomes.</summary>
    CalibrationError = 8,

    /// <summary>The mean absolute error of the predictions. Computed from outcomes.</summary>
    MeanAbsoluteError = 9,

    /// <summary>The root mean squared error of the predictions. Computed from outcomes.</summary>
    RootMeanSquareError = 10,

    /// <summary>The fraction of rows that are far from the reference data, 0 to 1. A model-level metric.</summary>
    OutOfDistributionShare = 11,
}
