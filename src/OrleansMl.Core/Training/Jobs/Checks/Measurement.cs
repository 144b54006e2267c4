namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>The results and the speed of a computation on one device.</summary>
public sealed record Measurement(float[] Values, double ExamplesPerSecond)
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(0.5);

    /// <summary>Repeats a computation for half a second, and keeps its last results.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="examples">The number of examples in one run.</param>
    /// <param name="run">The computation. It copies its results to the host, and so waits for the device.</param>
    public static Measurement Take(TimeProvider time, int examples, Func<float[]> run)
    {
        // The first run compiles kernels, and may return the CPU's results, with which it is compared.
        run();

        var start = time.GetTimestamp();
        for (var runs = 1L; ; runs++)
        {
            var values = run();
            if (time.GetElapsedTime(start) is var elapsed && elapsed >= Duration)
                return new Measurement(values, runs * examples / elapsed.TotalSeconds);
        }
    }

    /// <summary>
    /// Returns the largest difference from a reference, as a fraction of the reference's largest magnitude. It is not finite if a value is
    /// not, if the lengths differ, or if the reference is all zeros and so proves nothing.
    /// </summary>
    public double DifferenceFrom(Measurement reference)
    {
        if (Values.Length != reference.Values.Length)
            return double.NaN;

        // Unlike Enumerable.Max, Math.Max keeps NaN.
        var error = Values
            .Zip(reference.Values, (a, b) => Math.Abs((double)a - b))
            .Aggregate(0.0, Math.Max);
        return error / reference.Values.Select(Math.Abs).Aggregate(0f, Math.Max);
    }
}
