using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>A kind of accidental damage to inputs.</summary>
/// <param name="Name">The start of its metric's name.</param>
/// <param name="Title">Its name inside a sentence.</param>
/// <param name="Unit">What its levels mean.</param>
/// <param name="Levels">Its three levels, mildest first.</param>
/// <param name="Advice">How to make a model less sensitive to it.</param>
/// <param name="AppliesTo">Whether it changes a feature.</param>
/// <param name="Apply">Changes one feature of one row.</param>
internal sealed record Corruption(
    string Name,
    string Title,
    string Unit,
    double[] Levels,
    string Advice,
    Func<AttackedFeature, bool> AppliesTo,
    Corruption.Change Apply
)
{
    /// <summary>Changes one feature of one row in place.</summary>
    public delegate void Change(
        AttackedFeature feature,
        ColumnBatch column,
        int row,
        double level,
        ref SplitMix64 random
    );

    // Looking values up is several times faster than a logarithm per pixel.
    private static readonly double[] Normals = DrawNormals(4_096);

    /// <summary>Returns a standard normal number.</summary>
    public static double NextNormal(ref SplitMix64 random) =>
        Normals[(int)(random.Next() % (uint)Normals.Length)];

    private static double[] DrawNormals(int count)
    {
        var random = new SplitMix64(0);
        var values = new double[count];
        for (var i = 0; i < count; i += 2)
        {
            values[i] = random.NextNormal();
            values[i + 1] = -values[i];
        }
        return values;
    }
}
