using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Console.Tests.Federated;

/// <summary>The alerts of docs/guides/federated/operations.md ask for series that a silo has once devices took part in a round.</summary>
public sealed partial class FederatedMetricsTests(ConsoleWorld world)
{
    [Fact]
    public async Task The_series_of_every_alert_exist()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await FederatedJobs.EndedAsync(world);
        await SubmitPrivateAsync("watched");
        using var http = Open();
        var page = await File.ReadAllTextAsync(
            Path.Combine(OtherProgram.Root, "docs", "guides", "federated", "operations.md"),
            cancellationToken
        );

        var exposed = await http.GetStringAsync("/metrics", cancellationToken);

        var asked = Series().Matches(page).Select(match => match.Value).Distinct().ToList();
        Assert.True(asked.Count > 4, string.Join(", ", asked));
        Assert.All(asked, series =>
            Assert.Contains($"\n{series}{{", exposed, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_jobs_privacy_is_exported_as_a_series_until_the_job_ends()
    {
        using var http = Open();
        await SubmitPrivateAsync("ending");
        await SubmitPrivateAsync("staying");
        await ReadUntilAsync(http, metrics => Budget(metrics, "ending") == "8");

        await world.Client.Federated.CancelAsync("ending", TestContext.Current.CancellationToken);

        var left = await ReadUntilAsync(http, metrics => Budget(metrics, "ending") is null);
        Assert.Equal("8", Budget(left, "staying"));

        static string? Budget(string metrics, string job) =>
            Regex.Match(
                metrics,
                $"^oml_federated_privacy_budget{{[^}}]*job=\"{job}\"[^}}]*}} (\\S+)",
                RegexOptions.Multiline,
                TimeSpan.FromSeconds(5)
            )
                is { Success: true } found
                ? found.Groups[1].Value
                : null;
    }

    /// <summary>Polls the metrics until the condition holds, since responses are cached briefly.</summary>
    private static async Task<string> ReadUntilAsync(HttpClient http, Func<string, bool> holds)
    {
        while (true)
        {
            var metrics = await http.GetStringAsync(
                "/metrics",
                TestContext.Current.CancellationToken
            );
            if (holds(metrics))
                return metrics;
            await Task.Delay(
                TimeSpan.FromMilliseconds(100),
                TimeProvider.System,
                TestContext.Current.CancellationToken
            );
        }
    }

    private Task<FederatedJobSnapshot> SubmitPrivateAsync(string job) =>
        world.Client.Federated.SubmitAsync(
            $$"""
            name: {{job}}
            model: { start: {{ConsoleWorld.Model}}@1, register_as: {{job}} }
            cohort: { size: 50, quorum: 50, deadline_seconds: 600 }
            privacy: { type: central, epsilon: 8 }
            stop: { rounds: 3 }
            """,
            TestContext.Current.CancellationToken
        );

    private HttpClient Open()
    {
        var http = new HttpClient { BaseAddress = new Uri(world.Silo.Url) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            ConsoleWorld.Key
        );
        return http;
    }

    [GeneratedRegex(@"\boml_federated_\w+")]
    private static partial Regex Series();
}
