namespace OrleansMl.Learners.Keys;

/// <summary>
/// Predicts a key's next error from moving averages of its last ones, as when a user rates several movies in one mood. All keys share the
/// weights, which are fitted online by ridge regression and stay near zero if errors are independent. Stored as JSON. Not thread-safe.
/// </summary>
internal sealed class SerialCorrelation
{
    /// <summary>The number of averages that each key keeps.</summary>
    public const int Averages = 3;

    private const double Retention = 1 - (1 / 50_000.0);
    private static readonly double[] Rates = [0.5, 0.125, 0.02];

    public double[] Weights { get; init; } = new double[Averages];

    public double[] Curvatures { get; init; } = new double[Averages * Averages];

    public double[] Responses { get; init; } = new double[Averages];

    public static void Remember(Span<double> averages, double error)
    {
        for (var j = 0; j < Averages; j++)
            averages[j] += Rates[j] * (error - averages[j]);
    }

    public double Predict(ReadOnlySpan<double> averages) =>
        (Weights[0] * averages[0]) + (Weights[1] * averages[1]) + (Weights[2] * averages[2]);

    /// <summary>Adds an observation. One Gauss-Seidel sweep follows the solution closely, because an event moves it little.</summary>
    public void Learn(
        ReadOnlySpan<double> averages,
        double curvature,
        double response,
        double penalty
    )
    {
        for (var j = 0; j < Averages; j++)
        {
            var row = Curvatures.AsSpan(j * Averages, Averages);
            Responses[j] = (Retention * Responses[j]) + (response * averages[j]);
            var rest = Responses[j];
            for (var k = 0; k < Averages; k++)
            {
                row[k] = (Retention * row[k]) + (curvature * averages[j] * averages[k]);
                rest -= k == j ? 0 : row[k] * Weights[k];
            }
            Weights[j] = row[j] + penalty > 0 ? rest / (row[j] + penalty) : 0;
        }
    }
}
