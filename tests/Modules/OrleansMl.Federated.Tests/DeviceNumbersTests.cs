using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Tests;

public sealed class DeviceNumbersTests
{
    [Theory]
    [InlineData(new long[] { })]
    [InlineData(new long[] { 1 })]
    [InlineData(new long[] { 1, 2, 129, 130, 16_514, 2_000_000 })]
    [InlineData(new long[] { 127, 255, long.MaxValue })]
    public void Packed_numbers_round_trip(long[] numbers) =>
        Assert.Equal(numbers, DeviceNumbers.Unpack(DeviceNumbers.Pack(numbers).Span));

    [Theory]
    [InlineData(new long[] { 0 })]
    [InlineData(new long[] { 2, 2 })]
    [InlineData(new long[] { 3, 2 })]
    public void Numbers_that_are_not_ascending_are_rejected(long[] numbers) =>
        Assert.Throws<ArgumentException>(() => DeviceNumbers.Pack(numbers));

    [Theory]
    [InlineData(new byte[] { 0x80 })]
    [InlineData(new byte[] { 1, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1 })]
    public void Malformed_bytes_are_rejected(byte[] packed) =>
        Assert.Throws<InvalidDataException>(() => DeviceNumbers.Unpack(packed));
}
