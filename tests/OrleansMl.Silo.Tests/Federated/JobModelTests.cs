using System.Buffers.Text;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>What devices can download without a task.</summary>
[Collection(nameof(SharedFederatedSilo))]
public sealed class JobModelTests(SharedFederatedSilo shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_device_downloads_the_final_model_in_parts()
    {
        var final = await shared.Silo.RunAsync("finished", devices: 2);
        using var device = await RegisterAsync();
        var path = $"fl/v1/jobs/finished/files/{final}";

        var model = await device.GetFromJsonAsync<CurrentModel>(
            "fl/v1/jobs/finished/model",
            ContractsJson.Options,
            Token
        );
        device.DefaultRequestHeaders.Range = new RangeHeaderValue(0, 99);
        var first = await device.GetByteArrayAsync(path, Token);
        device.DefaultRequestHeaders.Range = new RangeHeaderValue(100, null);
        var rest = await device.GetByteArrayAsync(path, Token);

        Assert.Equal((1, true, final), (model!.Round, model.Ended, model.Weights.Sha256));
        Assert.Equal(model.Weights.Bytes, 100 + rest.Length);
        Assert.Equal(final, ArtifactId.Of([.. first, .. rest]));
        var job = await shared.Silo.Client.Federated.GetAsync("finished", Token);
        Assert.Contains("has no training graph", job.Notes![^1]);
    }

    [Fact]
    public async Task Only_eligible_devices_get_a_jobs_files_and_no_other_artifacts()
    {
        var silo = shared.Silo;
        var foreign = await silo.RunAsync("foreign", devices: 2);
        await silo.Client.Federated.SubmitAsync(
            $$"""{ name: labeled, model: { start: {{FederatedSilo.Model}} }, cohort: { labels: { region: [eu] } }, stop: { rounds: 1 } }""",
            Token
        );
        var job = await silo.WaitAsync("labeled", now => now.Base is not null);
        await silo.Client.Federated.CancelAsync("labeled", Token);
        using var eligible = await RegisterAsync("eu");
        using var other = await RegisterAsync("us");
        using var anonymous = new HttpClient { BaseAddress = silo.Url };

        Assert.Equal(HttpStatusCode.OK, await GetAsync(eligible, $"labeled/files/{job.Base}"));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(eligible, $"labeled/files/{foreign}"));
        Assert.Equal(HttpStatusCode.BadRequest, await GetAsync(eligible, "labeled/files/abc"));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(eligible, "unknown/model"));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(other, "labeled/model"));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(other, $"labeled/files/{job.Base}"));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(anonymous, "labeled/model"));
    }

    [Fact]
    public async Task A_task_of_an_ended_job_is_closed_even_if_this_silo_never_saw_its_round()
    {
        await shared.Silo.RunAsync("over", devices: 2);
        using var device = await RegisterAsync();
        var tokens = shared.Silo.Services.GetRequiredService<DeviceTokens>();
        tokens.Verify(device.DefaultRequestHeaders.Authorization!.Parameter, out var claims);
        var task = tokens.IssueTask(new TaskClaims("over", 9, 9, claims.Number, claims.Expires));

        using var response = await device.GetAsync($"fl/v1/tasks/{task}/steps/shares", Token);

        Assert.Contains(
            UpdateRefusals.RoundClosed,
            await response.Content.ReadAsStringAsync(Token)
        );
    }

    private static async Task<HttpStatusCode> GetAsync(HttpClient device, string path)
    {
        using var response = await device.GetAsync($"fl/v1/jobs/{path}", Token);
        return response.StatusCode;
    }

    private async Task<HttpClient> RegisterAsync(string region = "eu")
    {
        var http = new HttpClient { BaseAddress = shared.Silo.Url };
        var registration = new DeviceRegistration
        {
            Secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32)),
            Labels = new Dictionary<string, string> { ["region"] = region },
        };
        using var first = await http.PostAsJsonAsync("fl/v1/devices", registration, Token);

        // The labels must survive a renewal that does not repeat them.
        using var response = await http.PostAsJsonAsync(
            "fl/v1/devices",
            new DeviceRegistration { Secret = registration.Secret },
            Token
        );
        var registered = await response.Content.ReadFromJsonAsync<DeviceRegistered>(Token);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            registered!.Token
        );
        return http;
    }
}
