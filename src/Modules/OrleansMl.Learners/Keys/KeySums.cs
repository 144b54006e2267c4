using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Keys;

/// <summary>The layout of a key's sums: the lower triangle of XᵀWX, then XᵀWy, then the averages of its errors. The first is the total weight.</summary>
internal static class KeySums
{
    public static double[] Create(int terms) =>
        new double[Triangle(terms) + terms + SerialCorrelation.Averages];

    public static int Triangle(int terms) => terms * (terms + 1) / 2;

    public static int Cell(int row, int column) =>
        Triangle(Math.Max(row, column)) + Math.Min(row, column);

    public static Span<double> Averages(double[] sums) => sums.AsSpan(^SerialCorrelation.Averages);

    public static double Mean(double[] sums, int term) =>
        sums[0] > 0 ? sums[Triangle(term)] / sums[0] : 0;

    public static double Deviation(double[] sums, int term) =>
        sums[0] > 0
            ? Math.Sqrt(
                Math.Max(0, (sums[Cell(term, term)] / sums[0]) - Math.Pow(Mean(sums, term), 2))
            )
            : 0;

    public static void Add(
        double[] sums,
        ReadOnlySpan<double> terms,
        double weight,
        double response,
        double retention = 1
    )
    {
        for (var j = 0; j < terms.Length; j++)
            AddRow(sums.AsSpan(Triangle(j), j + 1), terms, weight * terms[j], retention);
        AddRow(sums.AsSpan(Triangle(terms.Length), terms.Length), terms, response, retention);
    }

    /// <summary>Writes the normal equations of the centered and scaled terms.</summary>
    /// <param name="scales">Padded with zeros to the length of the equations' rows.</param>
    public static void Standardize(
        double[] sums,
        double[] means,
        ReadOnlySpan<double> scales,
        NormalEquations equations
    )
    {
        var terms = means.Length;
        Span<double> totals = stackalloc double[scales.Length];
        Span<double> padded = stackalloc double[scales.Length];
        means.CopyTo(padded);
        for (var j = 0; j < terms; j++)
            equations.SetColumn(j, sums.AsSpan(Triangle(j), j + 1));
        equations[0].CopyTo(totals);

        var totalVectors = MemoryMarshal.Cast<double, Vector<double>>(totals);
        var meanVectors = MemoryMarshal.Cast<double, Vector<double>>(padded);
        var scaleVectors = MemoryMarshal.Cast<double, Vector<double>>(scales);
        var responses = sums.AsSpan(Triangle(terms), terms);
        for (var k = 0; k < terms; k++)
        {
            var row = equations[k];
            var cells = MemoryMarshal.Cast<double, Vector<double>>(row);
            var mean = means[k];
            var scale = scales[k];
            var centered = totals[k] - (mean * totals[0]);
            for (var i = k / Vector<double>.Count; i < cells.Length; i++)
                cells[i] =
                    (cells[i] - (mean * totalVectors[i]) - (meanVectors[i] * centered))
                    * scaleVectors[i]
                    * scale;
            row[terms] = (responses[k] - (mean * responses[0])) * scale;
        }
    }

    /// <summary>Multiplies the weights of all events.</summary>
    public static void Fade(double[] sums, double factor)
    {
        foreach (ref var sum in sums.AsSpan(..^SerialCorrelation.Averages))
            sum *= factor;
    }

    /// <summary>Removes the evidence on the offset and keeps that on the slopes, by centering the sums.</summary>
    public static void ForgetLevel(double[] sums, int terms)
    {
        var means = Enumerable.Range(0, terms).Select(term => Mean(sums, term)).ToArray();
        Add(sums, means, -sums[0], -sums[Triangle(terms)]);
        Averages(sums).Clear();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddRow(
        Span<double> row,
        ReadOnlySpan<double> terms,
        double factor,
        double retention
    )
    {
        var cells = MemoryMarshal.Cast<double, Vector<double>>(row);
        var values = MemoryMarshal.Cast<double, Vector<double>>(terms);
        for (var i = 0; i < cells.Length; i++)
            cells[i] = (retention * cells[i]) + (factor * values[i]);
        for (var k = cells.Length * Vector<double>.Count; k < row.Length; k++)
            row[k] = (retention * row[k]) + (factor * terms[k]);
    }
}
