namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>Minimizes a function of a few bounded parameters by moving one at a time, in ever smaller steps.</summary>
internal static class CompassSearch
{
    private const int MaxSweeps = 4;

    /// <summary>The steps, as fractions of a parameter's range.</summary>
    private static readonly double[] Steps = [0.2, 0.07, 0.02];

    public static double[] Minimize(
        Func<double[], double> loss,
        params (double Min, double Start, double Max)[] ranges
    )
    {
        var point = Array.ConvertAll(ranges, range => range.Start);
        var best = loss(point);
        foreach (var step in Steps)
        {
            var hasMoved = true;
            for (var sweep = 0; sweep < MaxSweeps && hasMoved; sweep++)
            {
                hasMoved = false;
                for (var i = 0; i < point.Length; i++)
                    hasMoved |= TryMove(i, step) || TryMove(i, -step);
            }
        }
        return point;

        bool TryMove(int i, double step)
        {
            var (min, _, max) = ranges[i];
            var before = point[i];
            point[i] = Math.Clamp(before + (step * (max - min)), min, max);
            var value = point[i] == before ? best : loss(point);
            if (value < best)
            {
                best = value;
                return true;
            }

            point[i] = before;
            return false;
        }
    }
}
