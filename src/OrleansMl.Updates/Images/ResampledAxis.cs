namespace OrleansMl.Updates.Images;

/// <summary>The source pixels and their weights for each result pixel along one axis.</summary>
public sealed class ResampledAxis
{
    /// <summary>Computes the weights.</summary>
    /// <param name="extent">The source's length. It is fractional if the last pixel of a reduced JPEG is incomplete.</param>
    /// <param name="resized">The length before the center crop.</param>
    /// <param name="cropped">The result's length.</param>
    /// <param name="filter">The interpolation.</param>
    /// <param name="isFlipped">Whether the source stores this axis in reverse.</param>
    public ResampledAxis(
        double extent,
        long resized,
        int cropped,
        ResizeFilter filter,
        bool isFlipped
    )
    {
        var scale = extent / resized;
        var spread = Math.Max(1, scale);
        var radius = spread * Radius(filter);
        var offset = (resized - cropped) / 2;

        Taps = new (int, float[])[cropped];
        for (var i = 0; i < cropped; i++)
        {
            var position = (offset + i + 0.5) * scale;
            var center = isFlipped ? extent - position : position;
            var first = Math.Max(0, (int)(center - radius + 0.5));
            var end = Math.Min((int)Math.Ceiling(extent), (int)(center + radius + 0.5));

            var weights = new float[end - first];
            for (var k = 0; k < weights.Length; k++)
                weights[k] = (float)Weight(filter, Math.Abs(first + k + 0.5 - center) / spread);
            var sum = weights.Sum();
            Taps[i] = (first, Array.ConvertAll(weights, weight => weight / sum));
        }
    }

    /// <summary>For each result pixel, the first source pixel and the weights of consecutive ones.</summary>
    public (int First, float[] Weights)[] Taps { get; }

    /// <summary>The distance in bytes between neighboring pixels of the result.</summary>
    public required int Stride { get; init; }

    private static int Radius(ResizeFilter filter) =>
        filter switch
        {
            ResizeFilter.Bilinear => 1,
            ResizeFilter.Bicubic => 2,
            _ => 3,
        };

    private static double Weight(ResizeFilter filter, double x) =>
        filter switch
        {
            _ when x >= Radius(filter) => 0,
            ResizeFilter.Bilinear => 1 - x,
            ResizeFilter.Bicubic when x < 1 => (1.5 * x * x * x) - (2.5 * x * x) + 1,
            ResizeFilter.Bicubic => (-0.5 * x * x * x) + (2.5 * x * x) - (4 * x) + 2,
            _ => Sinc(x) * Sinc(x / 3),
        };

    private static double Sinc(double x) => x < 1e-9 ? 1 : double.SinPi(x) / (Math.PI * x);
}
