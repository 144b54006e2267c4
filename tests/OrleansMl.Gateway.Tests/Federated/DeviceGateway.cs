using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>A gateway as devices see it, with rounds that a test opens.</summary>
internal sealed class DeviceGateway(TestGateway gateway) : IAsyncDisposable
{
    private long _revision;

    public TestGateway Gateway => gateway;

    public WorldIntake Intake => gateway.Services.GetRequiredService<WorldIntake>();

    private IDeviceRegistry Devices => gateway.Services.GetRequiredService<IDeviceRegistry>();

    public DeviceSelector Selector => gateway.Services.GetRequiredService<DeviceSelector>();

    public static async Task<DeviceGateway> StartAsync(
        GatewayCluster cluster,
        Action<DeviceOptions>? configure = null,
        Action<SecurityOptions>? secure = null,
        TimeProvider? time = null,
        ISecureSteps? steps = null
    ) => new(await TestGateway.StartAsync(cluster, secure: secure, time: time, adjust: services =>
            {
                if (configure is not null)
                    services.Configure(configure);
                if (steps is not null)
                    services.AddSingleton(steps);
            }));

    /// <summary>Opens rounds; those that are open already are closed.</summary>
    public void Open(params IReadOnlyList<OfferShare> offers) =>
        Selector.Apply(new OfferBook { Revision = ++_revision, Offers = offers });

    /// <summary>Opens a round whose weights are these bytes.</summary>
    public async Task<RoundPlan> OpenAsync(string job, int round, byte[] weights)
    {
        using var content = new MemoryStream(weights);
        var stored = await gateway.Artifacts.PutAsync(
            content,
            TestContext.Current.CancellationToken
        );
        var offer = Offers.Of(job, round, stored.Id, weights.Length);
        Open(offer);
        return offer.Offer.Round;
    }

    public Task<long> CountDevicesAsync() =>
        Devices.CountAsync(null, TestContext.Current.CancellationToken);

    /// <summary>The labels of the first device.</summary>
    public async Task<IReadOnlyDictionary<string, string>> LabelsAsync() =>
        (await Devices.ListLabelSetsAsync(TestContext.Current.CancellationToken))[0].Labels;

    public Task<DeviceRegistered> RegisterAsync() =>
        gateway.SendAsync<DeviceRegistered>(
            HttpMethod.Post,
            "/fl/v1/devices",
            TestGateway.Json(new DeviceRegistration { Secret = NewSecret() })
        );

    public static string NewSecret() =>
        Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(DeviceSecrets.Bytes));

    public async Task<CheckInResponse> CheckInAsync(string token, CheckInRequest? request = null)
    {
        var (status, text) = await SendAsync(
            token,
            HttpMethod.Post,
            "/fl/v1/check-in",
            TestGateway.Json(request ?? new CheckInRequest())
        );
        Assert.True(status == 200, $"{status}: {text}");
        return JsonSerializer.Deserialize<CheckInResponse>(text, ContractsJson.Options)!;
    }

    /// <summary>Sends an update whole.</summary>
    public Task<(int Status, string Text)> PutAsync(
        string token,
        string task,
        byte[] update,
        ArtifactId? announced = null,
        string? range = null
    )
    {
        var content = new ByteArrayContent(update);
        if (range is not null)
            content.Headers.TryAddWithoutValidation("Content-Range", range);
        return SendAsync(
            token,
            HttpMethod.Put,
            $"/fl/v1/tasks/{task}/update?sha256={announced ?? ArtifactId.Of(update)}",
            content
        );
    }

    public async Task<(int Status, string Text)> SendAsync(
        string? token,
        HttpMethod method,
        string path,
        HttpContent? content = null
    )
    {
        using var response = await RespondAsync(token, method, path, content);
        return (
            (int)response.StatusCode,
            await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        );
    }

    public async Task<HttpResponseMessage> RespondAsync(
        string? token,
        HttpMethod method,
        string path,
        HttpContent? content = null
    )
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await gateway.Http.SendAsync(request, TestContext.Current.CancellationToken);
    }

    /// <summary>Checks a refusal's status, code and reason.</summary>
    public static ApiError Rejected(
        (int Status, string Text) answer,
        int status,
        string code,
        string? reason = null
    )
    {
        Assert.True(answer.Status == status, $"{answer.Status}: {answer.Text}");
        var error = JsonSerializer.Deserialize<ApiError>(answer.Text, ContractsJson.Options)!;
        Assert.Equal((code, reason), (error.Code, error.Reason));
        return error;
    }

    public ValueTask DisposeAsync() => gateway.DisposeAsync();
}
