namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>
/// The approximation behind ONNX Runtime's Sigmoid, with the coefficients of its <c>MlasLogisticConstants</c>. The binary models of
/// early releases use that operator, and the exact function would change their small probabilities.
/// </summary>
internal static class RationalSigmoid
{
    private const float MaxLogit = 18;

    private static ReadOnlySpan<float> Numerator =>
        [
            4.37031012579801e-11f,
            1.15627324459942e-07f,
            6.08574864600143e-05f,
            8.51377133304701e-03f,
            2.48287947061529e-01f,
        ];

    private static ReadOnlySpan<float> Denominator =>
        [
            6.10247389755681e-13f,
            5.76102136993427e-09f,
            6.29106785017040e-06f,
            1.70198817374094e-03f,
            1.16817656904453e-01f,
            9.93151921023180e-01f,
        ];

    public static float Of(float logit)
    {
        var x = Math.Clamp(logit, -MaxLogit, MaxLogit);
        var ratio = x * Polynomial(Numerator, x * x) / Polynomial(Denominator, x * x);
        return Math.Clamp(ratio + 0.5f, 0, 1);
    }

    private static float Polynomial(ReadOnlySpan<float> coefficients, float x)
    {
        var sum = 0f;
        foreach (var coefficient in coefficients)
            sum = MathF.FusedMultiplyAdd(sum, x, coefficient);
        return sum;
    }
}
