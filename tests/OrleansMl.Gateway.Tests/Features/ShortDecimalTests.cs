using System.Globalization;
using System.Text;
using OrleansMl.Gateway.Features;

namespace OrleansMl.Gateway.Tests.Features;

public sealed class ShortDecimalTests
{
    [Fact]
    public void The_fast_path_gives_the_same_text_as_the_general_formatter()
    {
        var random = new Random(1);
        var written = 0;
        var text = new byte[ShortDecimal.MaxLength];
        for (var i = 0; i < 1_000_000; i++)
        {
            var value = Draw(random, i % 6);
            if (!ShortDecimal.TryWrite(value, text, out var length))
                continue;
            written++;
            Assert.Equal(
                value.ToString("R", CultureInfo.InvariantCulture),
                Encoding.ASCII.GetString(text, 0, length)
            );
        }
        Assert.True(written > 500_000);
    }

    [Theory]
    [InlineData(-0.0)]
    [InlineData(double.NaN)]
    [InlineData(double.PositiveInfinity)]
    [InlineData(1.0 / 3)]
    [InlineData(0.0004)]
    public void Other_values_are_left_to_the_general_formatter(double value) =>
        Assert.False(ShortDecimal.TryWrite(value, new byte[ShortDecimal.MaxLength], out _));

    private static double Draw(Random random, int way) =>
        way switch
        {
            0 => random.Next(-1_000_000, 1_000_000) / 1_000.0,
            1 => random.Next(-1_000, 1_000) / 8f,
            2 => random.NextInt64(-1_000_000_000_000_000, 1_000_000_000_000_000) / 1_000.0,
            3 => random.Next(-100, 100),
            // Neighbors of short decimals, which are not short themselves.
            4 => Math.BitIncrement(random.Next(1_000_000) / 100.0),
            _ => BitConverter.Int64BitsToDouble(random.NextInt64()),
        };
}
