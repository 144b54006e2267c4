namespace OrleansMl.Core.Explanations.Scores;

/// <summary>The last learned step of a model, from encoded features to raw scores, in a form whose Shapley values can be computed exactly.</summary>
/// <param name="Bias">The constant term of each score.</param>
public abstract record ScoreLayer(double[] Bias)
{
    /// <summary>The factor of each score's learned term.</summary>
    public double[] Scale { get; init; } = Array.ConvertAll(Bias, _ => 1.0);

    /// <summary>The name of the method that explains it: <c>tree</c> or <c>linear</c>.</summary>
    public abstract string Method { get; }

    /// <summary>The number of encoded features that it reads.</summary>
    public abstract int Width { get; }

    /// <summary>Returns the scores of one row of encoded features.</summary>
    public double[] Predict(double[] row)
    {
        var scores = new double[Bias.Length];
        AddTerms(row, scores);
        for (var i = 0; i < scores.Length; i++)
            scores[i] = (scores[i] * Scale[i]) + Bias[i];
        return scores;
    }

    /// <summary>Returns the layer followed by score × factor + shift. An array of one number applies to every score.</summary>
    public ScoreLayer Then(double[] factors, double[] shifts) =>
        this with
        {
            Scale = [.. Scale.Select((scale, i) => scale * factors[i % factors.Length])],
            Bias =
            [
                .. Bias.Select(
                    (bias, i) => (bias * factors[i % factors.Length]) + shifts[i % shifts.Length]
                ),
            ],
        };

    /// <summary>Adds the Shapley values of one score, times a weight, and returns the number of steps that this took.</summary>
    internal abstract long Attribute(
        int score,
        double weight,
        EncodedRows rows,
        IReadOnlyList<double[]> contributions,
        CancellationToken cancellationToken
    );

    private protected abstract void AddTerms(double[] row, double[] scores);
}
