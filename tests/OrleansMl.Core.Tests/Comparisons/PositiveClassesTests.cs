using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class PositiveClassesTests
{
    [Theory]
    [InlineData("Positive", 90, "negative", 10, "Positive")]
    [InlineData("Yes", 90, "no", 10, "Yes")]
    [InlineData("ja", 90, "nein", 10, "ja")]
    [InlineData("1", 90, "2", 10, "1")]
    [InlineData("fraud", 10, "ok", 90, "fraud")]
    [InlineData("cat", 50, "dog", 50, "dog")]
    public void The_name_decides_first_and_then_the_frequency_in_either_order(
        string one,
        long ones,
        string other,
        long others,
        string expected
    )
    {
        string[] classes = [one, other];

        Assert.Equal(expected, classes[PositiveClasses.Choose(classes, [ones, others])]);
        Assert.Equal(expected, classes[1 - PositiveClasses.Choose([other, one], [others, ones])]);
    }
}
