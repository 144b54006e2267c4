using OrleansMl.Console.Charts;

namespace OrleansMl.Console.Tests.Charts;

public sealed class ValueAxisTests
{
    [Theory]
    [InlineData("0.1 0.001 0.01", "0.001 0.002 0.005 0.01 0.02 0.05 0.1", "0.01", 50)]
    [InlineData("3 4 5", "3 4 5", "4", 50)]
    [InlineData("None 16  2 128", "2 16 128 None", "16", 37.5)]
    [InlineData("7 7", "7", "7", 50)]
    public void The_values_decide_between_a_log_scale_a_linear_scale_and_categories(
        string values,
        string marks,
        string value,
        double place
    )
    {
        var axis = new ValueAxis(values.Split(' '), 0, 100);

        Assert.Equal(marks.Split(' '), axis.Marks.Select(mark => mark.Label));
        Assert.Equal(place, axis.Place(value), 6);
    }
}
