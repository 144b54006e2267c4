using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Tests.Incidents;

public sealed class UnitChangeTests
{
    private const double KilometresPerMile = 1.609344;

    [Theory]
    [InlineData(600, true)]
    [InlineData(100, true)]
    [InlineData(40, false)]
    public void Only_a_column_whose_values_recur_is_searched_for_converted_values(
        int rows,
        bool isFound
    )
    {
        double[] routes =
        [
            .. Enumerable.Range(0, 40).Select(i => Math.Round(90 * Math.Pow(1.083, i))),
        ];
        double[] before = [.. Enumerable.Range(0, rows).Select(row => routes[row % routes.Length])];

        var found = new UnitChange(before, routes).FindByValues([
            .. routes.Select(miles => Math.Round(miles * KilometresPerMile, 2)),
        ]);

        Assert.Equal(isFound ? KilometresPerMile : null, found?.Factor);
    }
}
