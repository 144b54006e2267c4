using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Contracts.Tests;

// The test changes the process's time zone.
[CollectionDefinition(nameof(UtcTimeTests), DisableParallelization = true)]
[Collection(nameof(UtcTimeTests))]
public sealed class UtcTimeTests
{
    [Theory]
    [InlineData("2027-03-01T12:00:00", "2027-03-01T12:00:00+00:00")]
    [InlineData("2027-03-01", "2027-03-01T00:00:00+00:00")]
    [InlineData("2027-03-01T12:00:00Z", "2027-03-01T12:00:00+00:00")]
    [InlineData("2027-03-01T12:00:00-05:00", "2027-03-01T12:00:00-05:00")]
    public void A_time_without_an_offset_is_UTC_in_every_time_zone(string text, string expected)
    {
        var zone = Environment.GetEnvironmentVariable("TZ");
        try
        {
            SetZone("Asia/Tokyo");

            var time = JsonSerializer.Deserialize<DateTimeOffset?>(
                $"\"{text}\"",
                ContractsJson.Options
            );

            Assert.Equal(
                expected,
                time?.ToString("yyyy-MM-ddTHH:mm:sszzz", CultureInfo.InvariantCulture)
            );
        }
        finally
        {
            SetZone(zone);
        }
    }

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }
}
