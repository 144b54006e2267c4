using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Tests.Documents;

public sealed class ByteSizeTests
{
    [Theory]
    [InlineData("500MB", 500_000_000L)]
    [InlineData("10 kB", 10_000L)]
    [InlineData(".5GB", 500_000_000L)]
    [InlineData("1.5GiB", 3L << 29)]
    [InlineData("512mi", 512L << 20)]
    [InlineData("7B", 7L)]
    [InlineData("512", null)]
    [InlineData("-1MB", null)]
    [InlineData("1.2.3MB", null)]
    [InlineData("99999PB", null)]
    public void A_size_needs_a_unit_which_is_decimal_unless_it_has_an_i(string text, long? bytes) =>
        Assert.Equal(bytes, ByteSize.Parse(text));

    [Theory]
    [InlineData("4g")]
    [InlineData("4GB")]
    [InlineData("4GiB")]
    public void A_memory_limit_has_the_units_of_Docker(string text) =>
        Assert.Equal(4L << 30, ByteSize.Parse(text, isAlwaysBinary: true));

    [Theory]
    [InlineData(0L, "0 B")]
    [InlineData(1_023L, "1023 B")]
    [InlineData(2_048L, "2 KiB")]
    [InlineData(3L << 29, "1.5 GiB")]
    [InlineData(long.MaxValue, "8192 PiB")]
    public void A_size_is_formatted_in_the_largest_unit_that_fits(long bytes, string text) =>
        Assert.Equal(text, ByteSize.Format(bytes));
}
