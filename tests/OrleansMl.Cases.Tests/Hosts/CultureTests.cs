namespace OrleansMl.Cases.Tests.Hosts;

public sealed class CultureTests
{
    private static readonly Lazy<Task<double[]>> Reference = new(() =>
        PredictAsync("en-US", "UTC")
    );

    [Theory]
    [InlineData("tr-TR", "America/St_Johns")] // a decimal comma and a dotless i
    [InlineData("fa-IR", "Asia/Tehran")] // another minus sign, decimal mark and calendar
    public async Task An_application_has_the_same_predictions_and_live_quality_everywhere(
        string culture,
        string zone
    ) => Assert.Equal(await Reference.Value, await PredictAsync(culture, zone));

    private static async Task<double[]> PredictAsync(string culture, string zone)
    {
        await using var app = new HostApp(culture, zone);
        await app.StartAsync();
        return await app.PredictAndCheckQualityAsync();
    }
}
