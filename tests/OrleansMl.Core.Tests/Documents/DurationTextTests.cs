using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Tests.Documents;

public sealed class DurationTextTests
{
    [Theory]
    [InlineData(-1, "0 s")]
    [InlineData(0.000_25, "250 µs")]
    [InlineData(0.012_34, "12.3 ms")]
    [InlineData(8.34, "8.3 s")]
    [InlineData(59.97, "1 min")]
    [InlineData(97.2, "1 min 37 s")]
    [InlineData(119.7, "2 min")]
    [InlineData(3_599.7, "1 h")]
    [InlineData(7_509, "2 h 5 min")]
    [InlineData(86_390, "24 h")]
    [InlineData(216_000, "2.5 days")]
    public void A_duration_is_described_in_units_that_suit_its_length(
        double seconds,
        string text
    ) => Assert.Equal(text, DurationText.Describe(seconds));
}
