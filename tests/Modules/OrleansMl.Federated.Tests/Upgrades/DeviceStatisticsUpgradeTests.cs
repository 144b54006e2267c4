using OrleansMl.Federated.Upgrades;

namespace OrleansMl.Federated.Tests.Upgrades;

public sealed class DeviceStatisticsUpgradeTests
{
    [Fact]
    public void Stored_statistics_gain_a_histogram_and_keep_their_counts()
    {
        var result = $$"""
            {"updates": 12, "base": "{{new string(
                '0',
                64
            )}}", "notes": ["1 values of 'plan' are not among its listed values."],
             "statistics": {"examples": 12, "columns": [
               {"column": {"name": "age", "min": 0, "max": 80, "bins": 4}, "counts": [1, 5, 5, 1], "mean": 40, "standardDeviation": 15},
               {"column": {"name": "plan", "values": ["free", "pro"]}, "counts": [9, 2], "other": 1}]} }
            """;

        var job = JobUpgrade.Apply(
            DeviceStatisticsUpgrade.Apply,
            $$"""{"counted": {{result}}, "lastRound": {"result": {{result}} } }"""
        );

        var columns = job["counted"]!["statistics"]!["columns"]!;
        Assert.Equal(
            [1, 5, 5, 1],
            columns[0]!["histogram"]!.AsArray().Select(bin => (int)bin!["count"]!)
        );
        Assert.Equal(40, (double)columns[0]!["mean"]!);
        Assert.Equal("[9,2]", columns[1]!["counts"]!.ToJsonString());
        Assert.Single(job["counted"]!["notes"]!.AsArray());
        Assert.Equal(job["counted"]!.ToJsonString(), job["lastRound"]!["result"]!.ToJsonString());
    }
}
