using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>A device's token can do nothing but that device's own calls.</summary>
public sealed partial class DeviceReachTests(GatewayCluster cluster)
{
    private const string Prefix = "/fl/v1/";
    private const string Key = "correct horse battery staple";

    private Task<DeviceGateway> StartAsync() =>
        DeviceGateway.StartAsync(
            cluster,
            options => options.Registration = DeviceEnrolment.Open,
            security =>
                security.ApiKeys = [
                    Convert.ToHexStringLower(
                        System.Security.Cryptography.SHA256.HashData(
                            System.Text.Encoding.UTF8.GetBytes(Key)
                        )
                    ),
                ]
        );

    [Fact]
    public async Task Only_device_routes_accept_a_device_token()
    {
        await using var world = await StartAsync();
        var device = await world.RegisterAsync();
        var (closed, open) = (0, 0);

        foreach (var (method, path, need) in Routes(world))
        {
            if (path.StartsWith(Prefix, StringComparison.Ordinal))
                continue;
            var shown = await StatusAsync(world, device.Token, method, path);
            if (need.Any == Permission.None)
            {
                // Open to everybody: a token makes no difference.
                Assert.Equal(await StatusAsync(world, null, method, path), shown);
                open++;
            }
            else
            {
                Assert.True(shown == 401, $"{method} {path} answered {shown} to a device's token.");
                closed++;
            }
        }

        Assert.True(closed > 80, $"{closed} routes were asked.");
        Assert.InRange(open, 1, 30);
    }

    [Fact]
    public async Task Every_route_of_a_task_rejects_other_devices()
    {
        await using var world = await StartAsync();
        var (_, task) = await DeviceProtocolTests.WorkAsync(world, "reach");
        var other = await world.RegisterAsync();
        var asked = 0;

        foreach (var (method, path, _) in Routes(world))
        {
            if (!path.StartsWith($"{Prefix}tasks/", StringComparison.Ordinal))
                continue;
            var status = await StatusAsync(
                world,
                other.Token,
                method,
                path.Replace("tasks/1", $"tasks/{task}", StringComparison.Ordinal)
            );
            Assert.True(status == 403, $"{method} {path} answered {status} to another device.");
            asked++;
        }

        Assert.True(asked >= 5, $"{asked} routes were asked.");
    }

    [Fact]
    public async Task Every_device_route_rejects_other_callers()
    {
        await using var world = await StartAsync();

        foreach (var (method, path, _) in Routes(world))
        {
            if (!path.StartsWith(Prefix, StringComparison.Ordinal) || path == $"{Prefix}devices")
                continue;
            Assert.Equal(401, await StatusAsync(world, null, method, path));
            // An administrator is no device.
            Assert.Equal(401, await StatusAsync(world, Key, method, path));
        }
    }

    [Fact]
    public async Task Beyond_loopback_a_device_enrolls_once_and_renews_with_its_secret()
    {
        await using var world = await DeviceGateway.StartAsync(cluster, secure: security =>
            security.ApiKeys = [
                Convert.ToHexStringLower(
                    System.Security.Cryptography.SHA256.HashData(
                        System.Text.Encoding.UTF8.GetBytes(Key)
                    )
                ),
            ]
        );
        var ask = new DeviceRegistration
        {
            Secret = DeviceGateway.NewSecret(),
            Labels = new Dictionary<string, string> { ["region"] = "mars", ["app"] = "2" },
        };
        DeviceGateway.Rejected(await RegisterAsync(null), 401, "unauthorized", "enrolment");
        DeviceGateway.Rejected(await RegisterAsync("omle_AAAA"), 401, "unauthorized", "enrolment");
        Assert.Equal(0, await world.CountDevicesAsync());
        var enrolment = await world.SendAsync(
            Key,
            HttpMethod.Post,
            "/api/v1/federated/enrolments",
            TestGateway.Json("""{"labels":{"region":"eu"},"expiresInSeconds":60}""")
        );
        Assert.True(enrolment.Status == 201, enrolment.Text);
        var token = System
            .Text.Json.JsonElement.Parse(enrolment.Text)
            .GetProperty("token")
            .GetString();

        var first = await RegisterAsync(token);
        var renewed = await RegisterAsync(null);

        Assert.True(first.Status == 200, first.Text);
        Assert.True(renewed.Status == 200, renewed.Text);
        Assert.Equal(1, await world.CountDevicesAsync());
        Assert.Equal("eu", (await world.LabelsAsync())["region"]);
        Assert.Equal("2", (await world.LabelsAsync())["app"]);

        Task<(int Status, string Text)> RegisterAsync(string? shown) =>
            world.SendAsync(shown, HttpMethod.Post, "/fl/v1/devices", TestGateway.Json(ask));
    }

    private static async Task<int> StatusAsync(
        DeviceGateway world,
        string? token,
        string method,
        string path
    )
    {
        using var answer = await world.RespondAsync(
            token,
            new HttpMethod(method),
            path,
            method is "GET" or "HEAD" ? null : TestGateway.Json("{}")
        );
        return (int)answer.StatusCode;
    }

    // Every route of the gateway with 1 for each of its values.
    private static List<(string Method, string Path, AccessRequirement Need)> Routes(
        DeviceGateway world
    ) =>
        world
            .Gateway.Services.AllRoutes()
            .SelectMany(endpoint =>
                (
                    endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]
                ).Select(method =>
                    (
                        method,
                        $"/{Value().Replace(endpoint.RoutePattern.RawText!, "1").TrimStart('/')}".TrimEnd(
                            '/'
                        ),
                        endpoint.Metadata.GetMetadata<AccessRequirement>()
                            ?? AccessRequirement.Undeclared
                    )
                )
            )
            .ToList();

    [GeneratedRegex(@"\{[^{}]*\}")]
    private static partial Regex Value();
}
