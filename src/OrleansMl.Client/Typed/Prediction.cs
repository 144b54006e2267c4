using Orleans;

namespace OrleansMl.Client.Typed;

/// <summary>A model's prediction for one row. Your grains can return and store it.</summary>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
[GenerateSerializer, Immutable]
[Alias("oml.TypedPrediction`1")]
public sealed record Prediction<TLabel>
{
    /// <summary>The predicted class or number. A number becomes the nearest value of the label's type; see <see cref="Score"/>.</summary>
    [Id(0)]
    public required TLabel Value { get; init; }

    /// <summary>The probability of <see cref="Value"/>, also if that is false. Null for a regression, or a classifier without probabilities.</summary>
    [Id(1)]
    public double? Probability { get; init; }

    /// <summary>The model version that made the prediction.</summary>
    [Id(2)]
    public int Version { get; init; }

    /// <summary>The ID with which to report the outcome. Null if the model does not track outcomes, or a version number was requested.</summary>
    [Id(3)]
    public string? Id { get; init; }

    /// <summary>The model's classes, in the order of <see cref="Probabilities"/>.</summary>
    [Id(4)]
    public IReadOnlyList<TLabel> Classes { get; init; } = Array.Empty<TLabel>();

    /// <summary>The probability of each class; empty if <see cref="Probability"/> is null.</summary>
    [Id(5)]
    public IReadOnlyList<double> Probabilities { get; init; } = Array.Empty<double>();

    /// <summary>The model's number before it became a <see cref="Value"/>: a quantity, or the score of a ranking or an anomaly. Null for a class.</summary>
    [Id(6)]
    public double? Score { get; init; }

    /// <summary>Caveats about the row, such as an imputed value or an enum member that the model did not see in training.</summary>
    [Id(7)]
    public IReadOnlyList<string> Notes
    {
        get => field ?? Array.Empty<string>();
        init;
    }

    /// <summary>The lower end of the interval, in the unit of <see cref="Score"/>. Null unless <c>AddModel</c> has an <c>Interval</c>.</summary>
    [Id(8)]
    public double? Lower { get; init; }

    /// <summary>The upper end of that interval.</summary>
    [Id(9)]
    public double? Upper { get; init; }

    /// <summary>Whether a trained model or the application's rule made the prediction.</summary>
    [Id(10)]
    public PredictionSource Source { get; init; }

    /// <summary>Returns the probability of a class, which is zero if the model does not know the class.</summary>
    /// <exception cref="InvalidOperationException">The model predicts no probabilities.</exception>
    public double ProbabilityOf(TLabel label)
    {
        if (Probabilities.Count == 0)
            throw new InvalidOperationException("This prediction has no probabilities.");

        var sum = 0.0;
        for (var i = 0; i < Classes.Count; i++)
        {
            if (EqualityComparer<TLabel>.Default.Equals(Classes[i], label))
                sum += Probabilities[i];
        }
        return sum;
    }
}
