using System.Globalization;
using OrleansMl.Client.Tests;

namespace OrleansMl.Cli.Tests;

public sealed class TimeOptionsTests
{
    [Theory]
    [InlineData("flow backfill nightly", "--from", "01.10.2026")]
    [InlineData("flow backfill nightly", "--until", "3.10.26")]
    [InlineData("audit list", "--from", "01.10.2026 12:00")]
    [InlineData("audit list", "--to", "12:00 01.10.2026")]
    [InlineData("feature-view read spend customer=7", "--at", "01.10.2026")]
    [InlineData("topic read clicks", "--from", "01.10.2026")]
    [InlineData("topic read clicks", "--from", "10/01/2026")]
    [InlineData("audit list", "--from", "10/01/2026")]
    public async Task A_date_whose_day_and_month_could_be_swapped_is_rejected(
        string command,
        string option,
        string value
    )
    {
        await using var gateway = await FakeGateway.StartAsync();

        var run = await CliRun.Of(gateway, [.. command.Split(' '), option, value]);

        Assert.Equal(ExitCodes.BadInput, run.Code);
        Assert.Contains($"{option}: expected an ISO 8601", run.Error, StringComparison.Ordinal);
        Assert.Contains($"got '{value}'", run.Error, StringComparison.Ordinal);
        Assert.Empty(gateway.Requests);
    }

    [Theory]
    [InlineData("2026-10-01", 1)]
    [InlineData("2026/10/01", 1)]
    [InlineData("2026-10-01T02:00:00+02:00", 1)]
    [InlineData("1 Oct 2026", 1)]
    [InlineData("10/13/2026", 13)]
    [InlineData("10.10.2026", 10)]
    public void An_unambiguous_date_is_accepted(string value, int day) =>
        Assert.Equal(
            new DateTimeOffset(2026, 10, day, 0, 0, 0, TimeSpan.Zero),
            TimeOptions.Parse("--at", value, DateTimeStyles.AssumeUniversal)
        );
}
