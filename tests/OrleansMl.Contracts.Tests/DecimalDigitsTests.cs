using System.Globalization;

namespace OrleansMl.Contracts.Tests;

public sealed class DecimalDigitsTests
{
    [Theory]
    [InlineData(0.1, "0.1")]
    [InlineData(1e-10, "0.0000000001")]
    [InlineData(1_700_000_000.123, "1700000000.123")]
    [InlineData(-2.5e20, "-250000000000000000000")]
    public void A_number_becomes_the_decimal_that_was_written(double number, string written) =>
        Assert.Equal(
            written,
            DecimalDigits.ToDecimal(number).ToString(CultureInfo.InvariantCulture)
        );

    [Theory]
    [InlineData(1e30)]
    [InlineData(double.NaN)]
    public void A_number_that_no_decimal_holds_overflows(double number) =>
        Assert.Throws<OverflowException>(() => DecimalDigits.ToDecimal(number));
}
