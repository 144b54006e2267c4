using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>The amount by which a model's log loss or RMSE is below the compared model's, and whether that justifies a promotion.</summary>
/// <param name="Reference">The compared model's loss.</param>
/// <param name="Measured">The gain on the evaluated examples.</param>
/// <param name="People">The number of independent observations behind it.</param>
internal sealed record LossGain(string Metric, double Reference, double Measured, double People)
{
    /// <summary>
    /// As in Akaike's criterion, the gain that a model of no use shows falls with the number of people. These are its multiples of one nat,
    /// or of the RMSE: from chance alone, and from also fitting the quirks of the evaluated people.
    /// </summary>
    private const double Chance = 0.5;
    private const double Optimism = 2;

    /// <summary>A promotion needs this many times the margin. On real tables, about one job in forty then promotes a worse model.</summary>
    private const double Caution = 1.4;

    /// <summary>No margin exceeds this fraction of the loss, so that a large change counts even on a handful of devices.</summary>
    private const double MaxMargin = 0.2;

    /// <summary>What a model gains by fitting some people's quirks, it partly loses on other people.</summary>
    private const double Reversal = 1.3;

    /// <summary>As in <c>no_regression</c> elsewhere, a loss that rises by less than this fraction is not clearly worse.</summary>
    private const double Tolerance = 0.02;

    /// <summary>Returns null if a model has no loss.</summary>
    public static LossGain? Find(Evaluation own, Evaluation compared, double people)
    {
        var metric = own.Metrics.ContainsKey(MetricNames.LogLoss)
            ? MetricNames.LogLoss
            : MetricNames.RootMeanSquaredError;
        return
            own.Metrics.TryGetValue(metric, out var loss)
            && compared.Metrics.TryGetValue(metric, out var reference)
            ? new(metric, reference, reference - loss, people)
            : null;
    }

    /// <summary>Estimates the gain on other people, if the evaluated ones have trained the model.</summary>
    public double Discount() =>
        Measured - Math.Min(MarginOf(Optimism), Reversal * Math.Max(0, Measured));

    /// <summary>Explains why the model is not evidently better, or returns null.</summary>
    public string? FindDoubt(EvaluationBasis basis)
    {
        var multiple = basis.Devices is EvaluatedDevices.Seen ? Optimism : Chance;
        var margin = Caution * MarginOf(multiple / (basis.Growth * basis.Growth));
        return Measured > margin
            ? null
            : $"the devices do not show that the version is better for other people than the one that it would replace: its {Metric} gains {Measured:G3} on their examples, and needs more than {margin:G3}. Evaluate on more devices, or set 'promotion.if: any' to let the rules decide alone";
    }

    /// <summary>Explains why the model is clearly worse without its new inputs, or returns null.</summary>
    public string? FindHarm() =>
        -Measured > Math.Max(MarginOf(Chance), Tolerance * Reference)
            ? $"the version is clearly worse for apps that lack its new inputs: their {Metric} rises from {Reference:G3} to {Reference - Measured:G3}. Once no such apps matter, move the alias yourself"
            : null;

    private double MarginOf(double multiple) =>
        Math.Min(
            MaxMargin * Reference,
            multiple * (Metric == MetricNames.LogLoss ? 1 : Reference) / People
        );
}
