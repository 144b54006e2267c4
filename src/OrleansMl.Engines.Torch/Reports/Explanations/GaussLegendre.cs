namespace OrleansMl.Engines.Torch.Reports.Explanations;

/// <summary>The quadrature rule that integrates polynomials of degree 2n − 1 exactly with n points.</summary>
internal static class GaussLegendre
{
    private const int NewtonSteps = 8;

    /// <summary>Returns the points on the interval from 0 to 1, with weights that sum to 1.</summary>
    public static IEnumerable<(double Position, double Weight)> Points(int count)
    {
        for (var i = 0; i < count; i++)
        {
            // The points are the roots of a Legendre polynomial, and this guess is close enough for Newton's method.
            var x = Math.Cos(Math.PI * (i + 0.75) / (count + 0.5));
            for (var step = 0; step < NewtonSteps; step++)
            {
                var (value, derivative) = Legendre(count, x);
                x -= value / derivative;
            }

            var slope = Legendre(count, x).Derivative;
            yield return ((1 - x) / 2, 1 / ((1 - (x * x)) * slope * slope));
        }
    }

    private static (double Value, double Derivative) Legendre(int degree, double x)
    {
        var previous = 1.0;
        var value = x;
        for (var n = 2; n <= degree; n++)
            (previous, value) = (value, ((((2 * n) - 1) * x * value) - ((n - 1) * previous)) / n);
        return (value, degree * ((x * value) - previous) / ((x * x) - 1));
    }
}
