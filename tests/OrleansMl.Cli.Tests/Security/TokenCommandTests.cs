using System.Text;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Cli.Tests.Security;

public sealed class TokenCommandTests
{
    [Fact]
    public async Task Issue_sends_the_requested_options_and_prints_only_the_token()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "POST",
            "/api/v1/cluster-tokens",
            new ClusterTokenResponse
            {
                Token = "omlt_a.b",
                Subject = "shop",
                Permissions = "predict",
                Models = ["shop-*"],
                ExpiresAt = DateTimeOffset.UnixEpoch,
                ExpiresInSeconds = 300,
            },
            201
        );

        var run = await CliRun.Of(
            gateway,
            "token",
            "create",
            "--role",
            "predictor",
            "--model",
            "shop-*",
            "--minutes",
            "5"
        );

        Assert.Equal(0, run.Code);
        Assert.Equal("omlt_a.b", run.Out.Trim());
        Assert.Contains(
            "token for shop: permissions predict; models shop-*",
            run.Error,
            StringComparison.Ordinal
        );
        var body = Encoding.UTF8.GetString(Assert.Single(gateway.Requests).Body);
        Assert.Contains("\"roles\":[\"predictor\"]", body, StringComparison.Ordinal);
        Assert.Contains("\"models\":[\"shop-*\"]", body, StringComparison.Ordinal);
        Assert.Contains("\"lifetimeSeconds\":300", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rotate_prints_when_the_new_key_starts_signing()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "POST",
            "/api/v1/cluster-tokens/key/rotate",
            new ClusterKeyResponse { Id = "k2", SignsFrom = DateTimeOffset.UnixEpoch }
        );

        var run = await CliRun.Of(gateway, "token", "rotate-key");

        Assert.Equal(0, run.Code);
        Assert.Contains("key k2 will sign tokens starting at", run.Out, StringComparison.Ordinal);
    }
}
