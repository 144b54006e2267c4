using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>The proposals of the Square Attack (Andriushchenko et al. 2020): vertical stripes first, then ever smaller squares of ±ε.</summary>
internal sealed class SquareProposals(
    AttackedFeature image,
    ReportRows origin,
    double epsilon,
    int rounds
) : IProposals
{
    private const double FirstArea = 0.3;
    private const double Halvings = 4;

    private readonly byte[] _origin = origin.Columns[image.Index].Pixels!;
    private readonly int _levels = LevelsAt(epsilon);
    private readonly int _height = image.Column.Shape[0];
    private readonly int _width = image.Column.Shape[1];
    private readonly int _channels = image.Column.Shape[2];

    /// <summary>Returns ε in the 255 levels of a byte, rounded down.</summary>
    public static int LevelsAt(double epsilon) => Math.Min(255, (int)((255 * epsilon) + 1e-9));

    /// <inheritdoc/>
    public void Apply(ReportRows target, int at, int row, int round, ref SplitMix64 random)
    {
        var from = _origin.AsSpan(row * image.Width, image.Width);
        var to = target.Columns[image.Index].Pixels.AsSpan(at * image.Width, image.Width);
        if (round == 0)
        {
            for (var x = 0; x < _width; x++)
                Fill(from, to, (0, x, _height, 1), random.Next());
            return;
        }

        var area = FirstArea * Math.Pow(0.5, Halvings * round / rounds) * _height * _width;
        var side = Math.Clamp((int)Math.Round(Math.Sqrt(area)), 1, Math.Min(_height, _width));
        var top = (int)random.NextBelow(_height - side + 1);
        var left = (int)random.NextBelow(_width - side + 1);
        Fill(from, to, (top, left, side, side), random.Next());
    }

    /// <summary>Shifts a rectangle by ±ε from its original, with one bit of the signs per channel.</summary>
    private void Fill(
        ReadOnlySpan<byte> from,
        Span<byte> to,
        (int Top, int Left, int Height, int Width) box,
        ulong signs
    )
    {
        for (var channel = 0; channel < _channels; channel++)
        {
            var shift = ((signs >> channel) & 1) == 0 ? _levels : -_levels;
            for (var y = box.Top; y < box.Top + box.Height; y++)
            {
                var start = (((y * _width) + box.Left) * _channels) + channel;
                for (var i = start; i < start + (box.Width * _channels); i += _channels)
                    to[i] = (byte)Math.Clamp(from[i] + shift, 0, 255);
            }
        }
    }
}
