namespace OrleansMl.Core.Training.Metrics;

/// <summary>The unit deviance of the Tweedie family, as scikit-learn's <c>mean_tweedie_deviance</c> defines it. The power 1 is Poisson.</summary>
public static class Deviance
{
    /// <summary>Keeps the deviance finite where a prediction underflows.</summary>
    private const double MinPrediction = 1e-38;

    /// <summary>Returns the metric's name.</summary>
    public static string NameOf(double power) =>
        power == 1 ? MetricNames.PoissonDeviance : MetricNames.TweedieDeviance;

    /// <summary>Computes the deviance of a prediction for a target of at least 0.</summary>
    public static double Of(double predicted, double target, double power) =>
        2
        * (
            NegativeLogLikelihood(Math.Max(predicted, MinPrediction), target, power)
            - Minimum(target, power)
        );

    /// <summary>Returns the negative log-likelihood of a perfect prediction, without the terms that no prediction changes.</summary>
    public static double Minimum(double target, double power) =>
        target > 0 ? NegativeLogLikelihood(target, target, power) : 0;

    private static double NegativeLogLikelihood(double predicted, double target, double power) =>
        power == 1
            ? predicted - (target * Math.Log(predicted))
            : (Math.Pow(predicted, 2 - power) / (2 - power))
                - (target * Math.Pow(predicted, 1 - power) / (1 - power));
}
